#!/usr/bin/env perl
# Plays a cloud in front of a Prometheus: its login, and a store that lets in only what the login gave.
# It prints a line for each request: "login", "refused", or "let in" with the query.
#   cloud.pl google|amazon|azure PORT SERVER
use strict;
use warnings;
use Digest::SHA qw(hmac_sha256 hmac_sha256_hex sha256_hex);
use IO::Socket::INET;

my ($cloud, $port, $server) = @ARGV;
$| = 1;

sub reply { return "HTTP/1.0 $_[0] Mock\r\n\r\n$_[1]" }
sub plain { return $_[0] =~ tr/+/ /r =~ s/%(..)/chr hex $1/ger }
sub escaped { return $_[0] =~ s/([^\w.~-])/sprintf '%%%02X', ord $1/ger }
sub pairs { return map { my ($name, $value) = split /=/, $_, 2; (plain($name), plain($value // '')) } split /&/, $_[0] }

sub log_in {
    my ($r) = @_;
    my %form = pairs($r->{body});
    my $token = qq({"access_token":"of-$cloud","expires_in":3600});
    return $token if $cloud eq 'google' && $r->{path} =~ m{^/computeMetadata/} && ($r->{'metadata-flavor'} // '') eq 'Google';
    return $token if $cloud eq 'azure' && $r->{path} eq '/tenant/oauth2/v2.0/token' && $form{client_id} eq 'client'
        && $form{client_assertion} eq 'of.the.kubelet' && $form{scope} eq 'https://prometheus.monitor.azure.com/.default';
    return unless $cloud eq 'amazon' && ($form{WebIdentityToken} // '') eq 'of.the.kubelet';
    return '<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>id</AccessKeyId>'
        . '<SecretAccessKey>made-up</SecretAccessKey><SessionToken>of-amazon</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration>'
        . '</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>';
}

# Signature version 4, over the request as Amazon normalises it.
sub is_signed {
    my ($r) = @_;
    my ($scope, $names, $signature) = $r->{authorization} =~ m{Credential=id/(\d+/eu-west-1/aps/aws4_request), SignedHeaders=(\S+), Signature=(\w+)}
        or return;
    my %query = pairs($r->{query});
    my $request = join "\n", $r->{method}, $r->{path}, join('&', map { escaped($_) . '=' . escaped($query{$_}) } sort keys %query),
        join('', map { "$_:" . ($r->{$_} // '') . "\n" } split /;/, $names), $names, sha256_hex($r->{body});
    my $key = 'AWS4made-up';
    $key = hmac_sha256($_, $key) for split m{/}, $scope;
    return $r->{'x-amz-security-token'} eq 'of-amazon'
        && $signature eq hmac_sha256_hex(join("\n", 'AWS4-HMAC-SHA256', $r->{'x-amz-date'}, $scope, sha256_hex($request)), $key);
}

sub answer {
    my ($r) = @_;
    my ($api) = $r->{path} =~ m{^/store(/api/.*)};
    my $token = $api ? undef : log_in($r);
    if ($token) {
        print "login\n";
        return reply(200, $token);
    }
    unless ($api && ($r->{authorization} =~ /^Bearer (of-$cloud|given)$/ || ($cloud eq 'amazon' && is_signed($r)))) {
        print "refused\n";
        return reply(403, 'not you');
    }
    print 'let in ', plain("$r->{query}$r->{body}") =~ tr/\n/ /r, "\n";
    open my $curl, '-|', qw(curl -sig --http1.0 --noproxy *), $r->{body} ? ('--data-binary', $r->{body}) : (), "$server$api?$r->{query}"
        or die "curl: $!";
    return <$curl>;
}

my $listener = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$port", Listen => 16, ReuseAddr => 1) or die "port $port: $!";
print "listening\n";
while (my $client = $listener->accept) {
    my $head = do { local $/ = "\r\n\r\n"; <$client> } // next;
    my %r = (body => '', authorization => '');
    @r{qw(method path query)} = $head =~ /^(\w+) ([^\s?]+)\??(\S*)/;
    $r{lc $1} = $2 while $head =~ /^([\w-]+): *(.*?)\r$/mg;
    read($client, $r{body}, $r{'content-length'}) if $r{'content-length'};
    print {$client} answer(\%r);
    close $client;
}
