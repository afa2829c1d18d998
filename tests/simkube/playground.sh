#!/usr/bin/env bash
# `coalmine playground` from an empty folder: its tour, the commands that it prints, and how it ends.
set -euo pipefail
coalmine=$(realpath "${BUILD:-build}/coalmine")
dir=$(mktemp -d)
pid=''
trap '[ -z "$pid" ] || kill "$pid"; rm -rf "$dir"' EXIT
cd "$dir"
mkdir tmp
echo 'not a kubeconfig' >config
export TMPDIR=$dir/tmp KUBECONFIG=$dir/config PATH=${coalmine%/*}:$PATH

fail() { echo "FAILED - $*"; cat out; exit 1; }
eventually() {
    local end=$((SECONDS + ${WITHIN:-600}))
    until "$@"; do
        [ $SECONDS -le $end ] || fail "never: $*"
        sleep 0.2
    done
}
says() { grep -q -- "$1" out; }
has_recorded_a_tick() { coalmine replay tmp/*/flight.db --output json 2>/dev/null | grep '"tick"' >/dev/null; }
is_closed() { ! curl -s -o /dev/null "$1"; }
start() {
    : >out
    coalmine playground >out 2>&1 &
    pid=$!
    eventually says ' http://127.0.0.1:'
    page=$(grep -om1 'http://[^#]*' out)
    api=$(grep -o 'http://[^"]*' tmp/*/kubeconfig)
}
refuses() { # refuses CODE WORDS OPTION...
    local code=0
    coalmine playground "${@:3}" 2>refusal || code=$?
    if [ "$code" != "$1" ] || ! grep -q -- "$2" refusal; then fail "${*:3}: exit $code, $(cat refusal)"; fi
}

start
WITHIN=45 eventually has_recorded_a_tick
curl -fsS -o page.html "$page"
if grep -q 'built without its dashboard' page.html; then promise='without its dashboard'; else promise='in a browser'; fi
says "$promise" || fail "it does not say: $promise"
refuses 4 'cannot listen' --api-port "${api##*:}"
refuses 2 'needs the --api-port' --push shop:9
refuses 2 'the version of --push' --errors 5
page_port=${page##*:}
refuses 4 'no playground on port' --push shop:9 --api-port "${page_port%/}"
eventually says 'Ctrl-C ends the playground'
tr '\n' ' ' <out | grep -q 'Deploying shop:2.*95.00% < 99%.*Rolled back:.*Deploying shop:3.*weight 20.*weight 50.*Promoted:' || fail 'the tour'
curl -fsS "$api/apis/apps/v1/namespaces/default/deployments/shop-primary" | grep -q '"image":"shop:3"' || fail 'shop:3 does not serve'
! sed '/^Deploying/q' out | grep -q 'not ready' || fail 'the setup looks like trouble'
routes=$api/apis/gateway.networking.k8s.io/v1/namespaces/default/httproutes
curl -fsS -o /dev/null -H 'Content-Type: application/json' "$routes" \
    -d '{"apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute", "metadata": {"name": "own"}, "spec": {"parentRefs": [{"name": "edge"}]}}'
[ "$(curl -fsS "$routes/own" | jq -r '.status.parents[] | "\(.parentRef.name) \(.conditions[0] | .type + .status)"')" = 'edge AcceptedTrue' ] || fail 'no gateway accepts a route'
! says 'combined from similar' || fail 'an Event has kept its prefix'
echo 'ok - the bad version is rolled back, and the good one promoted'

printed() { bash -c "$(grep -m1 -- "^    coalmine .*$1" out)" >answer 2>&1 && grep -q -- "$2" answer; }
printed status Succeeded || fail "status: $(cat answer)"
coalmine why --kubeconfig tmp/*/kubeconfig shop | grep -q 'is Succeeded: its last release was promoted' || fail 'why, without a record'
printed --latency 'deployed shop:5' || fail "--push: $(cat answer)"
eventually says 'request duration 900ms > 500ms'
eventually printed status ' [2-9]/10 '
[ "$(coalmine pause --wait --kubeconfig tmp/*/kubeconfig shop)" = 'default/shop: paused at 20%' ] || fail 'the answer of pause'
printed abort '^default/shop: abort' || fail "abort: $(cat answer)"
eventually printed why '^default/shop was rolled back at 20% of the traffic: a person'
echo 'ok - the commands that it prints work'

kubeconfig=$(echo tmp/*/kubeconfig)
explains() { coalmine why --kubeconfig "$kubeconfig" >answer 2>&1 && grep -q '^default/shop is Failed: it was rolled back' answer; }
eventually explains
grep -qE '^Time: 20[0-9-]+T[0-9:]+Z$' answer || fail "why gives no time: $(cat answer)"
grep -qx 'Last check: request-duration was 900ms, must be at most 500ms' answer || fail "why gives no value: $(cat answer)"
! grep -qE 'histogram_quantile|request-success-rate|--record' answer || fail "why says too much: $(cat answer)"
curl -fsS -o canary.json "$api/apis/flagger.app/v1beta1/namespaces/default/canaries/shop"
bash -c "$(sed -n "s|^hint: .* run: ||; s|FILE|canary.json|; s|URL|$api/prometheus|p" answer)" >query 2>&1 || true
grep -q '^  query .*histogram_quantile' query || fail "the hint of why shows no query: $(cat answer query)"
for typed in 'why other/shop' 'why shp' 'status other/shop' 'status default/shp' 'abort default/shp'; do
    # shellcheck disable=SC2086 # a command and its argument
    ! coalmine $typed --kubeconfig "$kubeconfig" 2>answer || fail "$typed succeeds"
    grep -q 'did you mean default/shop?' answer || fail "$typed: $(cat answer)"
done
echo 'ok - why explains the failed Canaries without a record, and a wrong name gets a hint'

in_terminal() { TERM=xterm SHELL=/bin/sh script -qec "stty cols 80 rows 50; $1 --kubeconfig $kubeconfig" /dev/null >answer; }
if in_terminal true </dev/null 2>/dev/null; then
    in_terminal 'coalmine status shop' </dev/null
    grep -q $'\e\\[31m✗ request-duration  *900ms' answer || fail "status has no colour: $(cat answer)"
    in_terminal 'NO_COLOR=1 coalmine status shop' </dev/null
    ! grep -q $'\e' answer || fail "status ignores NO_COLOR: $(cat answer)"
    : >answer
    { eventually grep -q Failed answer >&2; printf q; eventually test -e ended >&2; } | { in_terminal 'coalmine status -w'; : >ended; }
    echo 'ok - status has colours, and q ends its watch'
fi

kill -INT "$pid"
wait "$pid" || fail "Ctrl-C ends it with $?"
pid=''
if ! is_closed "$page" || ! is_closed "$api"; then fail 'a server is left'; fi
[ -z "$(ls tmp)" ] || fail "files are left: $(ls tmp)"
[ "$(cat config)" = 'not a kubeconfig' ] || fail "the user's kubeconfig has changed"
echo 'ok - Ctrl-C leaves nothing behind'

start
kill -KILL "$pid"
pid=''
eventually is_closed "$page"
eventually is_closed "$api"
echo 'ok - its servers end when it is killed'
