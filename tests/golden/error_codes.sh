#!/usr/bin/env bash
# What a command does about an error follows from its cause, and not from the words of its message.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/until.sh"
unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
app=$root/docs/guides/shop/app.yaml

# It answers with the status that begins the path, and with misleading words.
perl -MIO::Socket::INET -e '
    my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1", Listen => 8) or die "$!";
    $| = 1;
    print $server->sockport, "\n";
    while (my $client = $server->accept) {
        my $head = do { local $/ = "\r\n\r\n"; <$client> };
        read $client, my $unused, $head =~ /^Content-Length: (\d+)/mi ? $1 : 0;
        my ($status) = $head =~ m{ /(\d+)};
        my $body = "message 403 failed to send: no such channel";
        print $client "HTTP/1.1 $status No\r\nConnection: close\r\nContent-Length: ", length $body, "\r\n\r\n", $body;
    }' >"$work/port" &
server=$!
trap 'kill $server 2>/dev/null; wait; rm -rf "$work"' EXIT
until_true test -s "$work/port" || fail 'no server'
url=http://127.0.0.1:$(cat "$work/port")

test_a_refused_message_is_a_no_whatever_the_answer_says() {
    echo "{apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: msteams, address: '$url/400'}}" >chat.yaml
    exits 1 "$coalmine" alert chat.yaml
    says 'failed to send: no such channel'
}

test_only_a_denied_request_gets_advice_about_tokens() {
    exits 4 "$coalmine" audit "$app" --prometheus "$url/401"
    says '--metrics-token-file'
    exits 4 "$coalmine" audit "$app" --prometheus "$url/404"
    does_not_say '--metrics-token-file'
    exits 4 "$coalmine" audit "$app" --prometheus "http://127.0.0.1:$("$root/tests/cluster/free_port")/401"
    does_not_say '--metrics-token-file'
}

run_cases
