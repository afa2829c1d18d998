#!/usr/bin/env bash
# `coalmine alert` against the load tester, whose gates stand in for a chat that takes messages and one that does not.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
"$coalmine" loadtester --port 0 --address 127.0.0.1 >"$work/listening" 2>"$work/loadtester.log" &
pid=$!
trap 'kill $pid 2>/dev/null; wait; rm -rf "$work"' EXIT
for _ in $(seq 600); do
    port=$(sed -n 's/^listening on port //p' "$work/listening")
    [ -z "$port" ] || break
    sleep 0.05
done
[ -n "$port" ] || fail "$(cat "$work/loadtester.log")"

provider() { # TYPE
    cat <<Y
apiVersion: flagger.app/v1beta1
kind: AlertProvider
metadata: {name: chat, namespace: shop}
spec: {type: $1, secretRef: {name: chat}}
Y
}
secret() { # PATH
    cat <<Y
---
apiVersion: v1
kind: Secret
metadata: {name: chat, namespace: shop}
data: {address: $(printf 'http://127.0.0.1:%s%s' "$port" "$1" | base64 -w0)}
Y
}

test_a_message_is_taken() {
    exits 0 "$coalmine" alert - < <(provider slack; secret /gate/approve)
    says "shop/chat has taken the message: slack http://127.0.0.1:$port/..."
}
test_a_message_with_options_is_taken() {
    exits 0 "$coalmine" alert - --severity error --message hello --ui-url https://coalmine.example < <(provider msteams; secret /gate/approve)
    says 'has taken'
}
test_an_address_may_end_in_a_line_break() {
    exits 0 "$coalmine" alert - < <(provider slack; secret $'/gate/approve\n')
    exits 0 "$coalmine" alert - < <(provider slack; secret '' | sed '$d'; printf 'stringData: {address: "http://127.0.0.1:%s/gate/approve\\r\\n"}\n' "$port")
}
test_a_refusal_is_shown() {
    exits 1 "$coalmine" alert - < <(provider gchat; secret /gate/halt)
    says 'bad response 403: Forbidden'
}
test_a_missing_secret_is_named() {
    exits 3 "$coalmine" alert - < <(provider slack)
    says 'Secret shop/chat is not in the files'
}
test_a_missing_provider_is_named() {
    exits 3 "$coalmine" alert - < <(secret /gate/approve)
    says 'no AlertProvider in the files'
}
test_a_closed_port_is_a_failure_of_the_outside_world() {
    port=$("$root/tests/cluster/free_port")
    exits 4 "$coalmine" alert - < <(provider slack; secret /nobody)
    says 'connection refused'
}
run_cases
