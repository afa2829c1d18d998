#!/usr/bin/env bash
# coalmine test --coverage: what it calls untested can go from the Canary, and the tests still pass; what it does not name cannot.
set -u
program=$(realpath "${BUILD:-build}")/coalmine
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
failed=0
fail() { echo "FAILED: $*"; failed=1; }
mkdir tests
# one thing a line, so that a line can go
cat >shop.yaml <<'END'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: prod}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  progressDeadlineSeconds: 120
  analysis:
    interval: 1m
    threshold: 3
    maxWeight: 50
    stepWeight: 10
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
      - {name: queue, query: sum(queue), interval: 1m, thresholdRange: {min: 1, max: 9}}
    webhooks:
      - {name: approve, type: confirm-promotion, url: "http://gate/"}
      - {name: load, type: rollout, url: "http://load/", metadata: {cmd: "hey http://shop-canary.prod/"}}
      - {name: smoke, type: pre-rollout, url: "http://load/", timeout: 10s, metadata: {type: bash, cmd: "true"}}
END
cat >tests/errors.yaml <<'END'
canary: ../shop.yaml
timeline: [{at: 0s, deploy: v2}]
metrics: {request-success-rate: [99.9, 97, 97, 97, 97], queue: 5}
expect: {phase: Failed, weights: [10, 20, 0]}
END
cat >tests/good.yaml <<'END'
canary: ./../shop.yaml
timeline: [{at: 0s, deploy: v2}]
hooks: {smoke: [500, 200]}
metrics: {queue: [5, 5, 10, 5]}
expect: {phase: Succeeded, hooks: {smoke: 2}, events: ["Halt shop.prod advancement queue 10.00 > 9"]}
END
"$program" test --coverage tests >out || fail "exit $?: $(cat out)"
grep -q '^2 scenarios, 2 runs, .* 2 passed' out || fail "the tests: $(cat out)"
"$program" test --coverage tests -o json >out.json || fail "-o json: exit $?"
for threads in 1 2 7; do
    "$program" test --coverage tests --threads $threads | cmp -s - out || fail "with $threads threads other bytes"
done

# named KIND NAME: is it among the untested?
named() { jq -e --arg kind "$1" --arg what "$2" '.coverage.missed | any(.kind == $kind and (.what | contains($what)))' out.json >/dev/null; }
# try WANT KIND WHAT SED: without it, do the tests say so, and does --coverage?
try() {
    local want=$1 kind=$2 what=$3
    cp shop.yaml kept.yaml
    sed -i "$4" shop.yaml
    cmp -s shop.yaml kept.yaml && fail "$what: the change changes nothing"
    if "$program" test tests >said 2>&1; then found=missed; else found=tested; fi
    mv kept.yaml shop.yaml
    [ $found = "$want" ] || fail "$kind $what: $found, not $want: $(head -n 2 said)"
    if named "$kind" "$what"; then found=missed; else found=tested; fi
    [ $found = "$want" ] || fail "$kind $what: --coverage says $found: $(cat out)"
}
try tested metric request-success-rate '/name: request-success-rate/d'
try missed metric request-duration '/name: request-duration/d'
try tested metric queue '/name: queue/d; /queue/d'
try missed limit 'min 1 of queue' 's/min: 1, //'
try tested limit 'max 9 of queue' 's/, max: 9//'
try tested limit 'min 99' 's/min: 99/min: -1/'
try tested limit 'threshold 3' 's/threshold: 3/threshold: 1000/'
try missed limit 'progressDeadlineSeconds 120' 's/progressDeadlineSeconds: 120/progressDeadlineSeconds: 100000/'
try missed limit 'maxWeight 50' 's/maxWeight: 50/maxWeight: 100/'
try missed webhook load '/name: load/d'
try missed webhook approve '/name: approve/d'
named phase WaitingPromotion || fail 'nobody expects the gate, and --coverage does not say so'
named phase Succeeded && fail 'a test expects Succeeded'
named phase Failed && fail 'a test expects Failed'
line=$(grep -n 'name: load' shop.yaml | cut -d: -f1)
grep -q "^shop.yaml:$line:[0-9]*: webhook load: not tested$" out || fail "the line of a webhook: $(cat out)"
"$program" test --coverage tests -o junit >/dev/null 2>&1; [ $? = 2 ] || fail '--coverage as JUnit'

# A golden trace tests what it shows and no more, however it is saved.
echo 'trace: true' >>tests/errors.yaml
"$program" test --update tests >out || fail "--update: $(cat out)"
sed -i '1s/^/\xef\xbb\xbf/; s/$/\r/' tests/errors.trace
"$program" test --coverage tests -o json >out.json || fail "with a trace: exit $?"
try tested metric request-duration '/name: request-duration/d'
try missed limit 'progressDeadlineSeconds 120' 's/progressDeadlineSeconds: 120/progressDeadlineSeconds: 100000/'
exit $failed
