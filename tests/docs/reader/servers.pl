#!/usr/bin/env perl
# Stands in for the reader's Prometheus and chat, as their HTTP proxy on loopback. Prints its port.
use strict;
use warnings;
use IO::Socket::INET;

sub answer {
    my ($request) = @_;
    my $now = time;
    return 'ok' unless $request =~ m{/api/v1/query};
    return '{"status":"success","data":{"resultType":"vector","result":[]}}' if $request =~ /flagger_canary/;
    my $value = $request =~ /istio_requests_total/ ? 100 : 1;
    return qq({"status":"success","data":{"resultType":"vector","result":[{"metric":{},"value":[$now,"$value"]}]}});
}

my $server = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 16) or die "cannot listen: $!\n";
$SIG{PIPE} = 'IGNORE';
$| = 1;
print $server->sockport, "\n";
while (my $client = $server->accept) {
    my $head = do { local $/ = "\r\n\r\n"; <$client> } // next;
    my $body = '';
    read($client, $body, $head =~ /^Content-Length: (\d+)/mi ? $1 : 0);
    my $text = answer($head . $body);
    my $status = $head =~ /^CONNECT/ ? '403 Forbidden' : '200 OK';
    print $client "HTTP/1.1 $status\r\nConnection: close\r\nContent-Length: ", length $text, "\r\n\r\n$text";
}
