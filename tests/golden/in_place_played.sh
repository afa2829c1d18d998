#!/usr/bin/env bash
# The verbs that play a Canary know a release in place, and say what they leave out.
set -u
cd "$(dirname "$0")/../.." || exit 1
coalmine=$(realpath "${BUILD:-build}/coalmine")
scenarios=$PWD/scenarios/in-place
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp tests/golden/explain/in-place.yaml "$work/app.yaml"
cd "$work" || exit 1
failed=0

fail() {
    echo "FAILED: $*"
    cat out
    failed=1
}
# run CODE ARGUMENT...
run() {
    "$coalmine" "${@:2}" >out 2>&1
    [ $? = "$1" ] || fail "${*:2} does not exit $1"
}
says() { tr '\n' ' ' <out | grep -q -- "$1" || fail "it does not say: $1"; }

run 0 simulate "$scenarios/changed-config.yaml"
says 'weight 50 is 3 of 13 pods (23%)'
run 0 simulate "$scenarios/pre-rollout.yaml" --db run.db
says 'max canary traffic: one of ten pods'
run 0 report run.db -o report.html
grep -q 'one of ten pods' report.html || fail 'the report lacks the pod before the first step'

sed 's/^world: {/&autoscaler: {min: 2}, deployment: {strategy: Recreate}, /
     s/deploy: v2/routes: {canary: 50}/' "$scenarios/good.yaml" >wrong.yaml
run 3 test wrong.yaml
says 'an autoscaler only changes the replicas'
says 'cannot have the strategy Recreate'
says 'has no routes'

sed '/^  service:/d' app.yaml >worker.yaml
run 0 explain worker.yaml
grep -q 'peak: 13 pods, old and new$' out || fail "a worker's rejected pods do not stop first"

# Three checks take three minutes, and no tick before or after them counts.
run 0 sweep --runs 20 --rps 100 --error-rate 0 app.yaml
says '0%  promoted .* 3m .*Left out: the time that pods take to start'

run 0 prove --rules app.yaml -o wide
says 'at most 50% of the traffic when a check fails, and 10% if it is bad from the start'
says 'Flagger has no releases in place'
says 'Not covered: .*a changed ConfigMap or Secret'
! grep -qE '✗|\?|routes' out || fail 'a claim does not hold, or speaks of routes'

# After a second push, one new pod may serve beside four old ones while five more return.
sed 's/^  replicas: 10/&\n  strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 5}}/' \
    app.yaml >tight.yaml
run 0 prove --mishaps 0 tight.yaml
says '20% if bad from the start'

sed 's/type: pre-rollout/type: rollout, timeout: 1m/' app.yaml >busy.yaml
run 0 prove --mishaps 0 busy.yaml
says '✓ duration of a healthy release '

# With the copy, such a gate holds a release before it has users.
sed 's/type: pre-rollout/type: confirm-traffic-increase/' app.yaml >gate.yaml
printf 'manifests: [gate.yaml]\nworld: {replicas: 10}\nhooks: {smoke: closed}\nuntil: 5m\n' >held.yaml
echo 'expect: {canaryWeight: 5, statusWeight: 0, checks: {request-success-rate: 4}}' >>held.yaml
run 0 test held.yaml
run 1 prove --max-weight 5 app.yaml
run 0 test stories/shop.test.max-weight.yaml

# Both take their first step at once, so only the time from there counts.
sed 's/^    interval: 1m/    interval: 2m/' app.yaml >slow.yaml
run 1 prove app.yaml --against slow.yaml
says 'has 30% of the traffic after 1m'
exit $failed
