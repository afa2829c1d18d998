#!/usr/bin/env bash
# The operator's page runs in a process of its own: ticks and /healthz go on while it is frozen or dead.
set -u
coalmine=$(realpath "${BUILD:-build}")/coalmine
dir=$(mktemp -d)
pids=() p=''
trap 'for p in "${pids[@]}"; do kill "$p" 2>/dev/null; done; wait; rm -rf "$dir"' EXIT
failed=0
is() { # is WHAT WANTED GOT
    if [ "$3" = "$2" ]; then echo "ok - $1"; else echo "FAILED - $1: $3"; failed=1; fi
}
comes() { # comes WHAT COMMAND...: for as long as the cluster lives, whatever was started last
    tail -f /dev/null --pid "${pids[0]}" &
    until_true "${@:2}"
    is "$1" 0 $?
    kill -KILL $! # before its exec, a gentler signal would make it run our trap
    wait $! 2>/dev/null
}
. tests/support/until.sh

"$coalmine" cluster --port 0 --apply crds/canary.yaml --apply crds/metrictemplate.yaml --apply crds/alertprovider.yaml \
    --write-kubeconfig "$dir/kubeconfig" >"$dir/url" 2>"$dir/err" &
pids+=($!)
until_true test -s "$dir/url" || { cat "$dir/err"; exit 1; }
api=$(cat "$dir/url")
start() { # start [PORT]: an operator with its page
    : >"$dir/log"
    "$coalmine" operator --kubeconfig "$dir/kubeconfig" --mesh-provider kubernetes --port 0 --ui-address "127.0.0.1:${1:-0}" 2>"$dir/log" &
    operator=$!
    pids+=("$operator")
    until_true grep -q '^listening on port' "$dir/log" || { cat "$dir/log"; exit 1; }
    port=$(sed -n 's/^the page for people is on port //p' "$dir/log") own=http://127.0.0.1:$(sed -n 's/^listening on port //p' "$dir/log")
    keeper=$(child_of "$operator")
}
child_of() { grep -ls "^PPid:.$1\$" /proc/[0-9]*/status | cut -d/ -f3; }
has_ended() { ! grep -qs '^State:.[^Z]' "/proc/$1/status"; }
niceness() { cut -d' ' -f19 "/proc/$1/stat"; }
ask() { curl -s -H 'Coalmine-Key: with-the-page' "http://127.0.0.1:$port/api/v1/$1"; }
create() { curl -s -o /dev/null -H 'Content-Type: application/json' -d "$2" "$api/$1"; }
canaries=apis/flagger.app/v1beta1/namespaces/default/canaries

start
is 'before the first visitor the page has no process' '' "$(child_of "$keeper")"
is 'the first answer has a complete list' '[true,[]]' "$(ask rollouts | jq -c '[.synced, .rollouts]')"
page=$(child_of "$keeper")
is 'the page has a lower priority' $(($(niceness "$operator") < 9 ? $(niceness "$operator") + 10 : 19)) "$(niceness "$page")"

kill -STOP "$page"
ask rollouts >"$dir/frozen" &
asker=$!
create apis/apps/v1/namespaces/default/deployments '{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {
    "selector": {"matchLabels": {"app": "web"}}, "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "c", "image": "x:1"}]}}}}'
create "$canaries" '{"apiVersion": "flagger.app/v1beta1", "kind": "Canary", "metadata": {"name": "web"}, "spec": {"service": {"port": 80},
    "targetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}, "analysis": {"interval": "10s", "threshold": 2, "iterations": 2}}}'
initialized() { curl -s "$api/$canaries/web" | jq -e '.status.phase == "Initialized"'; }
comes 'ticks go on while the page is frozen' initialized
is 'and so does /healthz' OK "$(curl -s "$own/healthz")"
is 'the operator computes no row in its place' '' "$(cat "$dir/frozen")"
kill -CONT "$page"
wait "$asker"
is 'the page answers when it thaws' true "$(jq .synced "$dir/frozen")"

kill -KILL "$page"
comes 'a crash of the page is logged' grep -q 'the process of the web page failed' "$dir/log"
is 'the next visitor gets a new process' '[["web","Initialized"]]' "$(ask rollouts | jq -c '[.rollouts[] | [.name, .phase]]')"

"$coalmine" operator --kubeconfig "$dir/kubeconfig" --port 0 --ui-address "127.0.0.1:$port" 2>"$dir/err"
is 'a port that is taken ends another operator' "4 coalmine operator: --ui-address=127.0.0.1:$port: Address already in use" "$? $(cat "$dir/err")"

page=$(child_of "$keeper")
kill -STOP "$page"
kill "$operator"
wait "$operator"
is 'a frozen page does not keep the operator from ending' 0 $?
comes 'and it is ended too' has_ended "$page"

start "$port"
ask about >/dev/null
page=$(child_of "$keeper")
kill -KILL "$operator"
wait "$operator" 2>/dev/null
both_ended() { has_ended "$page" && has_ended "$keeper"; }
comes 'a killed operator leaves no process behind' both_ended
exit $failed
