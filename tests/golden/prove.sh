#!/usr/bin/env bash
# coalmine prove as CI uses it: exit codes, JSON, and stories that the other verbs take. docs/whatif/prove.md has its words.
set -u
coalmine=$(cd "${BUILD:-build}" && pwd)/coalmine
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir" || exit 1
failed=0
fail() { echo "FAILED - $*"; failed=1; }
proves() { # proves CODE TEXT ARGUMENT...
    "$coalmine" prove --mishaps 0 "${@:3}" >out 2>&1
    { [ $? = "$1" ] && grep -qF -- "$2" out; } || fail "prove ${*:3}: $(cat out)"
}
cat >old.yaml <<'END'
canary:
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 30
    stepWeight: 10
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
    webhooks: [{name: sign-off, type: confirm-promotion, url: "http://gate.test/"}]
END
sed 's/threshold: 2/threshold: 3/' old.yaml >new.yaml

proves 0 '✗ a closed gate' old.yaml --no-stories --max-weight 30 --gone-within 2m --done-within 6m
[ ! -e stories ] || fail "--no-stories has written some"
proves 0 'Not tried: any mishap (--mishaps 1)' old.yaml --no-stories
proves 0 'Not tried: 2 mishaps before' old.yaml --no-stories --mishaps 1
proves 1 'stories/podinfo.test.gates.2.yaml' old.yaml new.yaml --strict
proves 1 '"overBudget":true,"story":"stories/podinfo.test.gone-within.yaml","ms":120000' old.yaml --gone-within 119s -o json
proves 1 'takes 6m, longer than 5m' - --done-within 5m <old.yaml
proves 1 'that the old one has rolled back' new.yaml --against old.yaml
! grep -q complete out || fail "a search that ends at its first story is called complete"
proves 0 'never exposes users more' old.yaml --against new.yaml
proves 1 'more than 20 %' old.yaml --against new.yaml --max-weight 20
proves 4 '20 states, not complete' old.yaml --max-states 20 --max-weight 30
! grep -q ✓ out || fail "something holds in a proof that is not complete"
proves 4 'cannot write a story' old.yaml --stories old.yaml
proves 3 'none.yaml' old.yaml --against none.yaml
proves 3 'named shop' old.yaml --name shop
proves 2 'a duration such as' old.yaml --gone-within 5

"$coalmine" test --require-expect stories >out 2>&1 || fail "test: $(cat out)"
{ "$coalmine" simulate stories/podinfo.test.gates.yaml --db run.db && "$coalmine" report run.db -o run.svg; } >out 2>&1 || fail "report: $(cat out)"
"$coalmine" diff old.yaml new.yaml --rps 1 >out 2>&1
grep -q '^✗ The new policy can expose users more' out || fail "diff: $(cat out)"
exit $failed
