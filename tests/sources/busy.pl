#!/usr/bin/env perl
# Puts a store under load in front of a Prometheus. The first part of a request's path says what goes wrong:
#   busy.pl PORT SERVER
#   /busy/TEXT/api/...      the first query that contains TEXT gets 429
#   /partial/TEXT/api/...   each such query gets an empty answer with a warning, as from Thanos
use strict;
use warnings;
use IO::Socket::INET;

my ($port, $server) = @ARGV;
my %refused;

sub answer {
    my ($fault, $text, $path) = $_[0] =~ m{^GET /(\w+)/(\w+)(/\S+)} or return "HTTP/1.0 404 Not Found\r\n\r\n";
    if (index($path, $text) >= 0) {
        return "HTTP/1.0 429 Busy\r\nRetry-After: 1\r\n\r\ntoo many requests" if $fault eq 'busy' && !$refused{$text}++;
        return "HTTP/1.0 200 OK\r\n\r\n" . '{"warnings":["a store is down"],"data":{"resultType":"matrix","result":[]}}' if $fault eq 'partial';
    }
    open my $curl, '-|', qw(curl -sig --http1.0 --noproxy *), "$server$path" or die "curl: $!";
    return <$curl>;
}

my $listener = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$port", Listen => 16, ReuseAddr => 1) or die "port $port: $!";
while (my $client = $listener->accept) {
    my $head = do { local $/ = "\r\n\r\n"; <$client> } // next;
    print {$client} answer($head);
    close $client;
}
