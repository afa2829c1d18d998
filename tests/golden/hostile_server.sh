#!/usr/bin/env bash
# No command prints the credentials or the control characters in a server's answer, or sends a token in the clear.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/until.sh"
unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
canary=$root/docs/whatif/istio.yaml

# It quotes each request. Below /200/, /json/ and /apis/, it refuses in other ways.
perl -MIO::Socket::INET -e '
    my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1", Listen => 8) or die "$!";
    $| = 1;
    print $server->sockport, "\n";
    while (my $client = $server->accept) {
        my $head = do { local $/ = "\r\n\r\n"; <$client> };
        read $client, my $unused, $head =~ /^Content-Length: (\d+)/mi ? $1 : 0;
        print STDERR $head;
        my $quoted = join " ", $head =~ /^((?:Authorization|X-Api-Key): [^\r]*|POST \S+)/mgi;
        my $in_json = qq("refused $quoted \\u001b[31m\\n::error::MARK");
        my $body = $head =~ m{ /(json|200)/} ? qq({"status":"error","error":$in_json})
            : $head =~ m{ /apis/} ? qq({"kind":"Status","status":"Failure","message":$in_json})
            : "refused $quoted \e[31m\n::error::MARK";
        my $status = $head =~ m{ /200/} ? 200 : 400;
        print $client "HTTP/1.1 $status No\r\nConnection: close\r\nContent-Length: ", length $body, "\r\n\r\n", $body;
    }' >"$work/port" 2>"$work/heard" &
server=$!
trap 'kill $server 2>/dev/null; wait; rm -rf "$work"' EXIT
until_true test -s "$work/port" || fail "no server: $(cat "$work/heard")"
host=127.0.0.1:$(cat "$work/port")

is_harmless() { # WORD...: the command fails
    ! "$coalmine" "$@" >"$out" 2>"$err" || fail "succeeds: $*"
    does_not_say Secret12345
    does_not_say "$(printf user:Secret12345 | base64 | cut -c 9-20)"
    does_not_say $'\e'
    ! grep -q '^ *::' "$out" "$err" || fail "a line is a workflow command: $(cat "$out" "$err")"
}
all_commands_hide() { # URL [OPTION...]
    is_harmless metric --canary "$canary" --prometheus "$@"
    [[ $1 == */200 ]] || says '(secret)'
    is_harmless init "$root/docs/guides/shop/app.yaml" --prometheus "$@"
    says '(secret)'
    is_harmless audit "$canary" --prometheus "$@"
    is_harmless scenario --canary "$canary" --from 2026-01-01T00:00:00Z --to 2026-01-01T00:05:00Z --prometheus "$@"
}

test_the_password_of_an_address_is_hidden() {
    local path
    for path in '' /json /200; do
        all_commands_hide "http://user:Secret12345@$host$path"
    done
}

test_a_token_and_a_header_are_hidden() {
    echo Secret12345 >token
    all_commands_hide "http://$host" --metrics-token-file token
    all_commands_hide "http://$host/json" --metrics-header X-Api-Key:Secret12345
}

test_the_address_of_a_chat_is_hidden() {
    echo "{apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat},
           spec: {type: slack, address: 'http://$host/services/Secret12345'}}" >chat.yaml
    is_harmless alert chat.yaml
    says 'refused POST (secret)'
}

test_an_api_server_without_tls_gets_no_token() {
    echo "{current-context: c, contexts: [{name: c, context: {cluster: c, user: u}}], users: [{name: u, user: {token: Plain12345}}],
           clusters: [{name: c, cluster: {server: 'http://$host'}}]}" >config
    is_harmless why shop/web --kubeconfig config
    says refused
    is_harmless status --kubeconfig config
    is_harmless abort shop/web --kubeconfig config
    grep -q /canaries/web "$work/heard"
    ! grep Plain12345 "$work/heard" || fail 'the token was sent'
}

run_cases
