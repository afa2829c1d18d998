#!/usr/bin/env perl
# Makes a Prometheus as strict as hosted stores: each selector must name a metric, and a request line may have 8 KiB.
#   strict.pl PORT SERVER [STATUS [PATTERN]]
# STATUS is the answer to a selector without a name. A request that matches PATTERN gets 500, in the form of the clouds.
# With RANGE_MAX=SECONDS in the environment, it refuses a query of a longer range.
use strict;
use warnings;
use IO::Socket::INET;

my ($port, $server, $status, $pattern) = @ARGV;

sub refusal { return "HTTP/1.0 $_[0] Refused\r\n\r\n" . qq({"status":"error","error":"$_[1]"}) }

sub answer {
    my ($path, $form) = @_;
    my $query = "$path$form" =~ tr/+/ /r =~ s/%(..)/chr hex $1/ger =~ s/"[^"]*"/""/gr;
    return refusal(414, 'the address is too long') if length $path > 8192;
    return refusal($status // 400, 'each selector must name a metric') if $query =~ /(?<!\w)\{/;
    return "HTTP/1.0 500 Refused\r\n\r\n" . '{"error":{"message":"this query is not allowed"}}' if $pattern && $query =~ $pattern;
    my %range = "$path&$form" =~ /\b(start|end)=([\d.]+)/g;
    return refusal(400, 'the range is too long') if $ENV{RANGE_MAX} && %range && $range{end} - $range{start} > $ENV{RANGE_MAX};
    open my $curl, '-|', qw(curl -sig --http1.0 --noproxy *), $form ? ('--data-binary', $form) : (), "$server$path" or die "curl: $!";
    return <$curl>;
}

my $listener = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$port", Listen => 16, ReuseAddr => 1) or die "port $port: $!";
while (my $client = $listener->accept) {
    my $head = do { local $/ = "\r\n\r\n"; <$client> } // next;
    my ($path) = $head =~ /^\w+ (\S+)/;
    my $form = '';
    read($client, $form, $1) if $head =~ /^content-length: (\d+)/im;
    print {$client} answer($path, $form);
    close $client;
}
