#!/usr/bin/env bash
# What coalmine tune advises, an API server with the schema of Canaries takes, and coalmine check has nothing against what comes of it.
set -u
coalmine=${BUILD:-build}/coalmine
dir=$(mktemp -d)
cluster=''
trap '[ -z "$cluster" ] || kill "$cluster" 2>/dev/null; wait; rm -rf "$dir"' EXIT
failed=0
fail() { echo "FAILED - $*"; failed=1; }

sed 's/namespace: test/namespace: default/; s/name: podinfo$/name: steps/' docs/checks/base.yaml >"$dir/steps.yaml"
sed 's/namespace: test/namespace: default/; s/name: podinfo$/name: green/; s/stepWeight: .*/iterations: 5/; /maxWeight/d' docs/checks/base.yaml >"$dir/green.yaml"
"$coalmine" cluster --port 0 --apply crds/canary.yaml --apply "$dir/steps.yaml" --apply "$dir/green.yaml" >"$dir/url" 2>"$dir/err" &
cluster=$!
until [ -s "$dir/url" ] || ! kill -0 "$cluster" 2>/dev/null; do sleep 0.1; done
[ -s "$dir/url" ] || { cat "$dir/err"; exit 1; }
api=$(grep -o 'http://[^ ]*' "$dir/url" | head -n 1)/apis/flagger.app/v1beta1/namespaces/default/canaries

# the server does refuse: two ways to shift traffic at once
status=$(curl -s -o "$dir/answer" -w '%{http_code}' -X PATCH -H 'Content-Type: application/merge-patch+json' -d '{"spec":{"analysis":{"iterations":5}}}' "$api/steps?dryRun=All")
[ "$status" = 422 ] || fail "the server takes two ways to shift traffic: $status"

# advise NAME OPTION...
advise() {
    local name=$1
    shift
    "$coalmine" tune "$dir/$name.yaml" --rps 50 --runs 500 -o json "$@" >"$dir/advice" 2>"$dir/err" || { fail "tune $name $*: exit $?: $(cat "$dir/err")"; return; }
    jq .patch "$dir/advice" >"$dir/patch"
    status=$(curl -s -o "$dir/answer" -w '%{http_code}' -X PATCH -H 'Content-Type: application/merge-patch+json' --data-binary @"$dir/patch" "$api/$name?dryRun=All")
    [ "$status" = 200 ] || { fail "tune $name $*: the server says $status to $(jq -c . "$dir/patch"): $(jq -r .message "$dir/answer")"; return; }
    "$coalmine" check -q "$dir/answer" >"$dir/found" 2>&1 || fail "tune $name $*: check says $(head -n 2 "$dir/found")"
    # what was simulated is what the Canary now is
    "$coalmine" explain "$dir/answer" -o json 2>/dev/null | jq -e --slurpfile a "$dir/advice" '.[0].tookMs / 1000 <= $a[0].settings[0].promotedSeconds' >/dev/null ||
        fail "tune $name $*: promoted sooner than the Canary can be"
}
advise steps
advise steps --max-duration 6m --give-up late-errors
advise steps --set 'analysis.stepWeights=[5,20,50]'
advise steps --set analysis.stepWeight=10,25
advise steps --set analysis.iterations=3,5 --load-rps 50
advise green --load-rps 50 --max-duration 6m --give-up late-errors
advise green --set 'analysis.stepWeights=[5,50]' --set 'judge.request-success-rate=consecutive k=2'
[ $failed = 0 ] && echo "ok - what tune advises is taken"
exit $failed
