#!/usr/bin/env perl
# Prints a remote write request with ten hours of a native histogram, a sample every 30 s until END. SAMPLES sets another number of them.
# Of 300 requests in each, 200 take up to 1/16 s, 90 up to 1/8 s, 9 up to 1/4 s, and one up to 1/2 s. Their mean is 60 ms.
#   native.pl END [LABEL VALUE]...
use strict;
use warnings;

sub varint { my $n = shift; return $n > 127 ? chr($n & 127 | 128) . varint($n >> 7) : chr $n }
sub zigzag { my $n = shift; return $n < 0 ? -2 * $n - 1 : 2 * $n }
sub number { return varint($_[0] << 3) . varint($_[1]) }
sub bytes  { return varint($_[0] << 3 | 2) . varint(length $_[1]) . $_[1] }

my $end    = shift;
my %labels = (__name__ => 'http_request_duration_seconds', app => 'native-primary', code => '200', @ARGV);
my $series = join '', map { bytes(1, bytes(1, $_) . bytes(2, $labels{$_})) } sort keys %labels;
my $samples = $ENV{SAMPLES} // 1200;
for my $n (1 .. $samples) {
    my $steps = join '', map { varint(zigzag($_ * $n)) } 200, -110, -81, -8;
    $series .= bytes(4, number(1, 300 * $n) . varint(3 << 3 | 1) . pack('d<', 18 * $n)
            . number(6, 0) . bytes(11, number(1, zigzag(-4)) . number(2, 4))
            . bytes(12, $steps) . number(15, ($end - 30 * ($samples - $n)) * 1000));
}
my $request = bytes(1, $series);
binmode STDOUT;    # Snappy, as one literal
print varint(length $request), chr(62 << 2), substr(pack('V', length($request) - 1), 0, 3), $request;
