#!/usr/bin/env bash
# The load tester over real HTTP: gates, rollback switches, tasks, refusals.
set -u
cd "$(dirname "$0")/../.." || exit 1
dir=$(mktemp -d)
pid='' short='' narrow='' secret=''
trap 'kill $pid $short $narrow $secret 2>/dev/null; rm -rf "$dir"' EXIT
# start NAME TIMEOUT [OPTION]...: its output goes to $dir/NAME.out and .log
start() {
    "${BUILD:-build}"/coalmine loadtester --port 0 --address 127.0.0.1 --timeout "$2" \
        --namespace-regexp '^(?:test|prod)' "${@:3}" >"$dir/$1.out" 2>"$dir/$1.log" &
}
# listening NAME: its port
listening() {
    for _ in $(seq 200); do
        sed -n 's/^listening on port //p' "$dir/$1.out" | grep . && return
        sleep 0.05
    done
    cat "$dir/$1.log" >&2
    exit 1
}
start long 1m
pid=$!
start short 200ms
short=$!
start narrow 1m --tasks 7 -zap-encoding=json -zap-replace-globals
narrow=$!
LOADTESTER_TOKEN=$'s3cret-Token\n' start secret 1m # as a Secret made with echo gives it
secret=$!
port=$(listening long) || exit 1
failed=0
# expect NAME STATUS BODY PATH [PAYLOAD]
expect() {
    got=$(curl -s --noproxy '*' -w '|%{http_code}' "http://127.0.0.1:$port$4" ${5+-d "$5"})
    if [ "$got" != "$3|$2" ]; then
        echo "$1: expected '$3|$2', got '$got'"
        failed=1
    fi
}
who='{"name":"podinfo","namespace":"test"}'
task() { printf '{"name":"podinfo","namespace":"test","metadata":%s}' "$1"; }

expect 'healthy' 200 OK /healthz
expect 'approve always passes' 200 OK /gate/approve
expect 'halt never passes' 403 Forbidden /gate/halt
expect 'a gate starts closed' 403 Forbidden /gate/check "$who"
expect 'a gate opens' 202 '' /gate/open "$who"
expect 'an open gate passes' 200 Approved /gate/check "$who"
expect 'a rollback switch is not the gate' 403 Forbidden /rollback/check "$who"
expect 'a canary named rollback.x is not the switch of x' 202 '' /gate/open '{"name":"rollback.podinfo","namespace":"test"}'
expect 'the switch is still closed' 403 Forbidden /rollback/check "$who"
expect 'a switch opens' 202 '' /rollback/open "$who"
expect 'an open switch rolls back' 200 Approved /rollback/check "$who"
expect 'keys match without case' 200 Approved /gate/check '{"Name":"podinfo","NAMESPACE":"test"}'
expect 'a gate closes' 202 '' /gate/close "$who"
expect 'a closed gate does not pass' 403 Forbidden /gate/check "$who"
of() { printf '{"name":"podinfo","namespace":"test","checksum":"%s"}' "$1"; }
expect 'the state of a closed gate' 200 '{"open":false}' /gate/state "$who"
once='"name":"podinfo","namespace":"test","onlyFor":"5d9f"' asks='"name":"podinfo","namespace":"test","checksum":"5d9f"'
expect 'a promotion is approved' 202 '' /gate/open "{$once,\"onlyAt\":\"analysis\"}"
expect 'and passes' 200 Approved /gate/check "{$asks,\"phase\":\"Progressing\"}"
expect 'but not the start of the next release' 403 Forbidden /gate/check "{$asks,\"phase\":\"Succeeded\"}"
expect 'the next start is approved' 202 '' /gate/open "{$once,\"onlyAt\":\"start\"}"
expect 'the state tells the part' 200 '{"open":true,"onlyFor":"5d9f","onlyAt":"start"}' /gate/state "$who"
expect 'the approval of the promotion stays' 200 Approved /gate/check "{$asks,\"phase\":\"Progressing\"}"
state_at() { echo "{\"name\":\"podinfo\",\"namespace\":\"test\",\"onlyAt\":\"$1\"}"; }
expect 'and the state of its part tells it' 200 '{"open":true,"onlyFor":"5d9f","onlyAt":"analysis"}' /gate/state "$(state_at analysis)"
expect 'closing takes both back' 202 '' /gate/close "$who"
expect 'so none is left' 200 '{"open":false}' /gate/state "$who"
expect 'the next start alone is approved' 202 '' /gate/open "{$once,\"onlyAt\":\"start\"}"
expect 'the other part is closed' 200 '{"open":false}' /gate/state "$(state_at analysis)"
expect 'the release under way is not promoted by that' 403 Forbidden /gate/check "{$asks,\"phase\":\"Progressing\"}"
expect 'and the next one starts' 200 Approved /gate/check "{$asks,\"phase\":\"Waiting\"}"
at_start() { echo "{$asks,\"phase\":\"Waiting\",\"revision\":\"$1\"}"; }
expect 'an approval of the next start passes no unreadable version' 403 Forbidden /gate/check "$(at_start '')"
expect 'it passes the first version that asks' 200 Approved /gate/check "$(at_start v2)"
expect 'and no later one' 403 Forbidden /gate/check "$(at_start v3)"
expect 'a check does not use it up' 200 Approved /gate/check "$(at_start v2)"
expect 'a version is approved' 202 '' /gate/open "{$once,\"onlyAt\":\"start\",\"onlyRevision\":\"v4\"}"
expect 'the version that replaces it does not pass' 403 Forbidden /gate/check "$(at_start v5)"
expect 'the approved one does' 200 Approved /gate/check "$(at_start v4)"
expect 'and so does a check without a version' 200 Approved /gate/check "{$asks,\"phase\":\"Waiting\"}"
expect 'the state tells the version' 200 '{"open":true,"onlyFor":"5d9f","onlyAt":"start","onlyRevision":"v4","comparesRevision":true}' /gate/state "$(at_start v4)"
promotion='"name":"podinfo","namespace":"test","onlyFor":"77aa","onlyAt":"analysis","onlyRevision":"v4"'
at_promotion='{"name":"podinfo","namespace":"test","checksum":"77aa","phase":"Progressing","revision":"v4"}'
expect 'its release has started, and its promotion is approved' 202 '' /gate/open "{$promotion}"
expect 'that passes' 200 Approved /gate/check "$at_promotion"
expect 'after a revert, the same version needs a new approval to start' 403 Forbidden /gate/check "$(at_start v4)"
expect 'that start is approved' 202 '' /gate/open "{$once,\"onlyAt\":\"start\",\"onlyRevision\":\"v4\"}"
expect 'the promotion of the earlier release does not pass this one' 403 Forbidden /gate/check "$at_promotion"
expect 'a version without a checksum opens nothing' 400 '' /gate/open '{"name":"podinfo","namespace":"test","onlyRevision":"v4"}'
expect 'a gate opens for one release' 202 '' /gate/open '{"name":"podinfo","namespace":"test","onlyFor":"5d9f"}'
expect 'it passes that release' 200 Approved /gate/check "$(of 5d9f)"
expect 'and not the next one' 403 Forbidden /gate/check "$(of 77aa)"
expect 'nor one that names none' 403 Forbidden /gate/check "$who"
expect 'the state tells the release' 200 '{"open":true,"onlyFor":"5d9f"}' /gate/state "$who"
expect 'it passes the first version that asks' 200 Approved /gate/check "{$asks,\"phase\":\"Progressing\",\"revision\":\"v2\"}"
expect 'and does not start the next version' 403 Forbidden /gate/check "$(at_start v3)"
expect 'a hook that opens a gate opens it for good' 202 '' /gate/open "$(of 5d9f)"
expect 'so it passes every release' 200 Approved /gate/check "$(of 77aa)"
expect 'and its state says so' 200 '{"open":true}' /gate/state "$who"
expect 'it closes again' 202 '' /gate/close "$who"
expect 'for that release, too' 403 Forbidden /gate/check "$(of 5d9f)"
expect 'another namespace is refused' 403 Forbidden /gate/open '{"name":"podinfo","namespace":"other"}'
expect 'no JSON' 400 '' /gate/check 'open sesame'
expect 'an empty body' 400 '' /gate/check ''
expect 'no metadata' 400 'metadata not found in payload' / "$who"
expect 'no command' 400 'cmd not found in metadata' / "$(task '{"type":"cmd"}')"
expect 'an unknown task' 400 'unknown task type nope' / "$(task '{"type":"nope"}')"
expect 'a failing test' 500 'command false failed: : exit status 1' / "$(task '{"type":"bash","cmd":"false"}')"
expect 'output is returned when asked for' 200 'some output' / \
    "$(task '{"type":"bash","cmd":"printf \"some output\"","returnCmdOutput":"true"}')"
expect 'output is not returned otherwise' 200 '' / "$(task '{"type":"bash","cmd":"echo x"}')"
expect 'output of a failure is told' 500 'command echo a; echo b >&2; exit 3 failed: a
b
: exit status 3' / "$(task '{"type":"bash","cmd":"echo a; echo b >&2; exit 3"}')"
run="$(task "{\"cmd\":\"echo run >>$dir/runs; until [ -e $dir/go ]; do sleep 0.05; done\"}")"
expect 'a task runs in the background' 202 '' / "$run"
expect 'the same task is accepted again' 202 '' / "$run"
expect 'and again' 202 '' / "$run"
touch "$dir/go"
for _ in $(seq 100); do
    grep -q 'command finished' "$dir/long.log" && [ -s "$dir/runs" ] && break
    sleep 0.05
done
if [ "$(grep -c run "$dir/runs")" != 1 ] || [ "$(grep -c 'is already running' "$dir/long.log")" != 2 ]; then
    echo 'the same task did not run once'
    failed=1
fi
port=$(listening short) || exit 1
expect 'time is up for the whole group' 500 'command sleep 60 | sleep 60 failed: : signal: killed' / \
    "$(task '{"type":"bash","cmd":"sleep 60 | sleep 60"}')"
expect 'time is up for who has closed his output' 500 'command exec sleep 60 >/dev/null 2>&1 failed: : signal: killed' / \
    "$(task '{"type":"bash","cmd":"exec sleep 60 >/dev/null 2>&1"}')"
expect 'and for who has left the group' 500 'command setsid sleep 7061 & sleep 60 failed: : signal: killed' / \
    "$(task '{"type":"bash","cmd":"setsid sleep 7061 & sleep 60"}')"
pgrep -f 'sleep 7061' >/dev/null && { echo 'a command outlives its time in a session of its own'; failed=1; }

# more at one time than may run: each has its turn, and none is refused
port=$(listening narrow) || exit 1
for n in $(seq 100); do
    [ "$(curl -s --noproxy '*' -o "$dir/refusal" -w '%{http_code}' "http://127.0.0.1:$port/" \
        -d "$(task "{\"cmd\":\"sleep 0.05; echo $n >>$dir/turns\"}")")" = 202 ] ||
        { echo "task $n is refused: $(cat "$dir/refusal")"; failed=1; break; }
done
for _ in $(seq 200); do [ "$(wc -l <"$dir/turns")" = 100 ] && break; sleep 0.1; done
[ "$(sort -n "$dir/turns" | uniq | wc -l)" = 100 ] || { echo "of 100 tasks $(wc -l <"$dir/turns") ran"; failed=1; }
curl -s --noproxy '*' "http://127.0.0.1:$port/metrics" | grep -q '^coalmine_loadtester_tasks_total{result="finished"} 100$' ||
    { echo '/metrics does not count 100 tasks'; failed=1; }

# A web page must not reach it through a browser: whatever it asks is refused, with the token as well, and nothing is done.
page() { # PATH HEADER [with its token]
    got=$(curl -s --noproxy '*' -o /dev/null -w '%{http_code}' -H "$2" "http://${3+hook:s3cret-Token@}127.0.0.1:$port$1" \
        -d "$(task "{\"type\":\"bash\",\"cmd\":\"touch $dir/page\"}")")
    [ "$got" = 403 ] || { echo "a page that asks for $1 with $2 ${3-}: $got"; failed=1; }
}
from_pages() { # [with its token]
    for header in 'Origin: https://evil.example' 'Origin: null' 'Origin;' 'Sec-Fetch-Site: cross-site' 'Sec-Fetch-Site: same-origin' 'sec-fetch-site: none'; do
        for path in / /anything /healthz /metrics /gate/approve /gate/check /gate/open /gate/close /rollback/check /rollback/open /rollback/close; do
            page "$path" "$header" "$@"
        done
    done
    [ ! -e "$dir/page" ] || { echo "a page runs a command ${1-}"; failed=1; }
}
port=$(listening long) || exit 1
expect 'a switch closes' 202 '' /rollback/close "$who"
from_pages
expect 'a page opens no gate' 403 Forbidden /gate/check "$who"
expect 'nor a switch' 403 Forbidden /rollback/check "$who"
port=$(listening secret) || exit 1
from_pages 'with its token'

# a token: in a header, or in the address as hooks have it
port=$(listening secret) || exit 1
expect 'healthy without a token' 200 OK /healthz
expect 'no token' 401 Unauthorized /gate/approve
got=$(curl -s --noproxy '*' -H 'Authorization: Bearer s3cret-Token' "http://127.0.0.1:$port/gate/approve")
[ "$got" = OK ] || { echo "Bearer: $got"; failed=1; }
got=$(curl -s --noproxy '*' "http://hook:s3cret-Token@127.0.0.1:$port/gate/approve")
[ "$got" = OK ] || { echo "the token in the address: $got"; failed=1; }
got=$(curl -s --noproxy '*' "http://s3cret-Token:other@127.0.0.1:$port/gate/approve")
[ "$got" = Unauthorized ] || { echo "another password: $got"; failed=1; }
got=$(curl -s --noproxy '*' "http://hook:s3cret-Token@127.0.0.1:$port/" \
    -d "$(task '{"type":"bash","cmd":"env","returnCmdOutput":"true"}')")
grep -q s3cret <<<"$got" && { echo 'commands are told the token'; failed=1; }
grep -q 'no --token' "$dir/secret.log" && { echo 'the log misses a token that is there'; failed=1; }
grep -q 'no --token' "$dir/long.log" || { echo 'the log does not say that there is no token'; failed=1; }
got=$(LOADTESTER_TOKEN=$'\n' timeout 60 "${BUILD:-build}"/coalmine loadtester --port 0 --address 127.0.0.1 2>&1)
[[ $? = 2 && $got = *'only a line break'* ]] || { echo "a token that is only a line break: $got"; failed=1; }

# an orderly stop ends what runs, wherever it went
port=$(listening long)
expect 'a task in a session of its own' 202 '' / "$(task '{"cmd":"setsid sleep 7062 & sleep 7062"}')"
for _ in $(seq 100); do [ "$(pgrep -cf 'sleep 7062')" -ge 2 ] && break; sleep 0.05; done
kill -TERM $pid
wait $pid || { echo "exit status $? after SIGTERM"; failed=1; }
pgrep -f 'sleep 7062' >/dev/null && { echo 'a command outlives the load tester'; failed=1; }
[ $failed -eq 0 ] || tail -n 20 "$dir/long.log"
exit $failed
