#!/usr/bin/env bash
# Verbs read the same files in the same way, and `coalmine test` needs no scenario.
set -u
cd "$(dirname "$0")/../.." || exit 1
coalmine=$(realpath "${BUILD:-build}/coalmine")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -r docs/whatif/deploy "$work/"
"${BUILD:-build}/tests/test_flight" --write "$work/night.db" >/dev/null || exit 1
cd "$work" || exit 1
mkdir tests git
failed=0

# expect CODE PATTERN ARGUMENT...
expect() {
    "$coalmine" "${@:3}" >out 2>&1
    if [ $? != "$1" ] || ! grep -q -- "$2" out; then
        echo "FAILED: ${*:3} should exit $1 and say: $2"
        cat out
        failed=1
    fi
}
edit() { sed "$1" deploy/shop.yaml >edited.yaml; }

expect 0 'prod/shop: promotes a healthy release; stops 50% errors, 5% errors and 10x' test deploy
expect 0 '"healthy":"promoted","half-errors":"rolled-back"' test deploy -o json
edit 's/{{ target }}-/{{ target }}-primary-/'
expect 1 'promotes a release with 50% errors, although metric success' test edited.yaml
expect 1 '<failure message="promotes a release' test edited.yaml -o junit
expect 1 '✗ .*Worse:.* fails half of its requests is no longer stopped' diff deploy edited.yaml --exit-code --runs 50
edit 's/code!~"5.."/code=~"4.."/'
expect 1 'rolls back a healthy release, because metric success' test edited.yaml
# The wrong status: only a name can tell it from a metric for client errors.
for names in 'Error-Rate ratio' 'ratio success' 'v4-availability ratio'; do
    edit "s/5\.\./4../; s/templateRef: {name: success/templateRef: {name: ${names#* }/; s/{name: success, namesp/{name: ${names#* }, namesp/; s/- {name: success,/- {name: ${names% *},/"
    expect 1 "although metric ${names% *} is meant" test edited.yaml
done
for name in ratio not-found-errors; do
    edit "s/5\.\./404/; s/name: success/name: $name/g"
    expect 1 "note: metric $name reads the status, but does not count a 500" test edited.yaml
done
# All but the 404s are counted, in all buckets. That is 100 % of a healthy release, whatever its latency.
edit 's/!~"5.."/!="404"/; s/http_requests_total/http_request_duration_seconds_bucket/; s/name: success/name: not-found/g; s/min: 99/max: 5/'
expect 1 'rolls back a healthy release, because metric not-found fails with the value 100' test edited.yaml
expect 0 '✗ not-found 100' simulate edited.yaml
expect 1 CM430 check edited.yaml --fail-on warning
expect 3 'Mistake: metric not-found' sweep edited.yaml --runs 5
sed -i 's/^    100 \* /    100 - 100 * /' edited.yaml
expect 1 'promotes a healthy release; .* misses 50% errors' test edited.yaml
expect 0 'no findings' check edited.yaml
edit '/name: success, templateRef/{s/success,/m1,/p; s/m1/m2/p; s/m2/m3/p; s/m3/m4/p; s/m4/m5/p; s/m5/m6/p; s/m6/m7/p; s/m7/m8/p; s/m8/m9/p; s/m9/m10/}'
expect 3 'more than 9' sweep edited.yaml
! grep 'no such metric' out || failed=1
edit '/^---/,$d'
expect 0 'MetricTemplate prod/success is not in the files' simulate edited.yaml
expect 0 '^hint: name the file of the template' simulate edited.yaml
edit 's/min: 99/min: 90/'
expect 0 'misses 5% errors' test edited.yaml
expect 1 '"better":0,"worse":[1-4],"of":4' diff deploy edited.yaml -o json --exit-code --runs 200
sed 's/name: shop/name: cart/; /^---/,$d' edited.yaml >cart.yaml
expect 1 '^prod/cart' mutate deploy cart.yaml --runs 50
edit 's/max: 500/max: 5000/'
expect 1 'ten times the latency is no longer stopped' diff deploy edited.yaml --exit-code --runs 50
edit 's/max: 500/max: 50/'
expect 0 'promotes a healthy release; .* 10x the assumed latency' test edited.yaml
expect 1 'healthy releases are rolled back too' mutate edited.yaml --latency 50,200 --runs 50
edit 's/max: 500/max: 2/' # more likely seconds than a very fast service
expect 0 'left out: its value .* assumed latency' test edited.yaml
expect 1 'healthy releases are rolled back too' mutate edited.yaml --runs 50
edit '/request-duration/d; /^---/,$d'
expect 1 '0 passed, .* 1 not tested' test edited.yaml
expect 1 '<failure message="not tested' test edited.yaml -o junit
edit 's|namespace: prod}|namespace: prod, annotations: {coalmine.dev/step-lengths: 25=manual}}|
      s|    metrics:|    webhooks: [{name: stop, type: rollback, url: "http://gate.test/"}]\n&|'
expect 0 'promotes a healthy release' test edited.yaml
edit 's/    threshold: 2/&\n    iterations: 5/'
expect 3 'CM10' test edited.yaml
printf 'canary: edited.yaml\nmodel: {requests: 20}\nexpect: {phase: Succeeded}\n' >refused.yaml
expect 3 'CM10' test refused.yaml
# As Helm prints it: only the reference has a namespace.
edit 's/, namespace: prod}/}/; s/templateRef: {name: success/&, namespace: prod/'
expect 0 'stops 50% errors' test -n prod - <edited.yaml
expect 0 '1 Canary, 4 releases' test -n prod edited.yaml
printf 'canary: edited.yaml\nmodel: {requests: 20}\nexpect: {phase: Succeeded}\n' >helm.yaml
expect 0 '1 passed' test -n prod helm.yaml
expect 0 'metric success as a success rate' sweep -n prod helm.yaml --runs 5
expect 0 'no findings' check -n prod helm.yaml
# An error in a file that a scenario names is not shown with a line of the scenario.
printf 'a: b\nc: [\n' >broken.yaml
printf 'canary: broken.yaml\n# two\n# three\nexpect: {phase: Failed}\n' >names-broken.yaml
for verb in check:1 test:3 simulate:3 explain:3 sweep:3; do
    expect "${verb#*:}" '^broken.yaml:3:1: error' "${verb%:*}" names-broken.yaml
    ! grep -e '# three' -e '^broken.yaml:1:' out || failed=1
done

cp cart.yaml deploy/
printf 'canary: {from: ../deploy, name: shop}\nmodel: {requests: 20, versions: {v2: {errors: 5%%}}}\nexpect: {phase: Failed}\n' >tests/bad.yaml
cp tests/bad.yaml tests/again.yaml
expect 0 '2 scenarios, 2 Canaries, .* 4 passed' test deploy tests
[ "$("$coalmine" explain deploy tests -o json | jq 'map(select(.profile == "default")) | length')" = 2 ] || { echo 'FAILED: each Canary once'; failed=1; }
sed -i 's/name: shop/name: shpo/' tests/again.yaml
expect 3 'did you mean shop' test tests/again.yaml
expect 0 'replicas=10' sweep deploy --name shop --set provider=kubernetes --set weight-by=pods --set replicas=4,10 --runs 5

# A past release follows the Canary in Git.
"$coalmine" scenario night.db test/podinfo | sed -n '/^canary:/,/^world:/s/^  //p' | grep -v '^startup' >git/canary.yaml
expect 0 'try it' scenario night.db test/podinfo --refer-to git -o tests/night.yaml
sed -i 's/threshold: [0-9]*$/threshold: 1/' git/canary.yaml
expect 0 '1 passed' test tests/night.yaml
sed -i 's/min: [0-9.]*/min: 1/' git/canary.yaml
expect 1 'phase is Succeeded, expected Failed' test tests/night.yaml
exit $failed
