#!/usr/bin/env bash
# `coalmine alert` against the load tester, whose gates play a chat that takes messages and one that does not.
set -u
cd "$(dirname "$0")/../.." || exit 1
coalmine=${BUILD:-build}/coalmine
dir=$(mktemp -d)
pid=''
trap 'kill $pid 2>/dev/null; wait; rm -rf "$dir"' EXIT
unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
"$coalmine" loadtester --port 0 --address 127.0.0.1 >"$dir/out" 2>"$dir/log" &
pid=$!
port=''
for _ in $(seq 200); do
    port=$(sed -n 's/^listening on port //p' "$dir/out")
    [ -z "$port" ] || break
    sleep 0.05
done
[ -n "$port" ] || { cat "$dir/log"; exit 1; }
failed=0
# provider TYPE PATH: with its address in a Secret
provider() {
    cat <<Y
apiVersion: flagger.app/v1beta1
kind: AlertProvider
metadata: {name: chat, namespace: shop}
spec: {type: $1, secretRef: {name: chat}}
---
apiVersion: v1
kind: Secret
metadata: {name: chat, namespace: shop}
data: {address: $(printf 'http://127.0.0.1:%s%s' "$port" "$2" | base64 -w0)}
Y
}
# expect NAME EXIT TEXT [OPTION]...: the files come from standard input
expect() {
    got=$("$coalmine" alert - "${@:4}" 2>&1)
    rc=$?
    [ "$rc" = "$2" ] && [[ $got == *"$3"* ]] && return
    echo "$1: expected exit $2 and '$3', got $rc and '$got'"
    failed=1
}
provider slack /gate/approve | expect 'a message is taken' 0 "shop/chat has taken the message: slack http://127.0.0.1:$port/..."
provider msteams /gate/approve | expect 'with options' 0 'has taken' --severity error --message hello --ui-url https://coalmine.example
provider gchat /gate/halt | expect 'a chat that refuses' 1 'bad response 403: Forbidden'
provider slack /gate/approve | sed '/^---/,$d' | expect 'the Secret is missing' 3 'Secret shop/chat is not in the files'
provider slack /gate/approve | sed '1,/^---/d' | expect 'no provider' 3 'no AlertProvider in the files'
port=$(tests/cluster/free_port)
provider slack /nobody | expect 'nobody listens' 4 'connection refused'
exit $failed
