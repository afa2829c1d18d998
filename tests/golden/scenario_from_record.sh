#!/usr/bin/env bash
# From the night to the test: the scenario of each recorded release says what the operator said then, word for word, and
# --anonymous leaves nothing of the input in it.
set -u
cd "$(dirname "$0")/../.." || exit 1
coalmine=${BUILD:-build}/coalmine
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failures=0
fail() { echo "FAILED: $*"; failures=$((failures + 1)); }
gzip -dc tests/golden/stored/flight-1.db.gz >"$work/stored.db" || exit 1
"${BUILD:-build}/tests/test_flight" --write "$work/night.db" >/dev/null || exit 1

for kind in 0 2 3 6; do
    "${BUILD:-build}/tests/test_flight" --write "$work/kind$kind.db" $kind >/dev/null || exit 1
done

releases=0
for db in "$work"/*.db; do
    name=$(basename "$db" .db)
    "$coalmine" why "$db" -o json >"$work/$name.json" || fail "$name: why exits $?"
    while read -r canary began last; do
        file=$work/$name-$releases.yaml
        "$coalmine" scenario "$db" "$canary" --at "$began" -o "$file" >/dev/null || fail "$canary at $began: exit $?"
        "$coalmine" test "$file" >/dev/null || fail "$canary at $began does not pass"
        "$coalmine" simulate "$file" --output json | jq -r '.[0].rows[] | select(.kind == "event").message' >"$work/played"
        sqlite3 "$db" "SELECT message FROM events WHERE namespace || '/' || name = '$canary' AND at BETWEEN '$began' AND '$last'" >"$work/was"
        diff "$work/was" "$work/played" >"$work/diff" || fail "$canary at $began says something else: $(cat "$work/diff")"
        "$coalmine" scenario "$db" "$canary" --at "$began" --anonymous >"$work/nobody.yaml" && "$coalmine" test "$work/nobody.yaml" >/dev/null ||
            fail "$canary at $began: the anonymous one goes another way"
        releases=$((releases + 1))
    done < <(jq -r '"\(.namespace)/\(.name) \(.began) \(.at)"' "$work/$name.json")
done
"$coalmine" scenario "$work/kind6.db" test/podinfo | grep -A1 '^  stop:' | grep -q 200 || fail 'the yes of a rollback webhook is not stated'
[ $releases -ge 7 ] || fail "only $releases releases were tried"

# Of a release on top of another the first ends where it was replaced, and the second is no scenario.
"${BUILD:-build}/tests/test_flight" --write "$work/two.db" 4 >/dev/null || exit 1
first=$("$coalmine" why "$work/two.db" -o json | jq -r 'select(.ending == "replaced").began')
"$coalmine" scenario "$work/two.db" test/podinfo --at "$first" -o "$work/first.yaml" >/dev/null && "$coalmine" test "$work/first.yaml" >/dev/null ||
    fail "a release that was replaced goes another way"
grep -q edit "$work/first.yaml" && fail "another process is taken for an edit"
"$coalmine" scenario "$work/two.db" test/podinfo 2>"$work/err" >/dev/null
[ $? -eq 1 ] && grep -q 'in the middle of another one' "$work/err" || fail "a release that replaced another: $(cat "$work/err")"
"$coalmine" why "$work/two.db" test/podinfo | grep -q 'before this record' && fail "its beginning is in the record"

# A policy that would have promoted it is told as a flip, and fails the build that asks for that.
replay() { "$coalmine" replay "$work/night.db" --quiet --set 'analysis.metrics[0].thresholdRange.min=40' --assume-last "$@" >"$work/flips"; }
replay || fail "a flip is no failure unless somebody says so"
grep -q '^test/podinfo: 1 of 1 release would have ended differently' "$work/flips" && grep -q 'rolled back at 00:01:30 → promoted at' "$work/flips" ||
    fail "the flip is not told: $(cat "$work/flips")"
replay --fail-on flip
[ $? -eq 1 ] || fail "--fail-on flip"
"$coalmine" replay "$work/night.db" --fail-on flip >/dev/null 2>&1
[ $? -eq 2 ] || fail "--fail-on without a change"
"$coalmine" replay "$work/night.db" --set analysis.treshold=3 >/dev/null 2>&1
[ $? -eq 3 ] || fail "--set of what no Canary has"

# A forecast knows earlier releases alone: the first has none, the bad fourth is a surprise, then one in four and in five was bad.
"${BUILD:-build}/tests/test_flight" --write "$work/week.db" 5 >/dev/null || exit 1
forecast() { "$coalmine" replay "$work/week.db" --forecast --rps 1000 -o json "${@:2}" | jq -se "$1" >/dev/null || fail "--forecast: not $1"; }
forecast '.[:6] | map(.rollbackChance) == [null, 0, 0, 0, 0.25, 0.2] and map(.forecastSeconds) == [50, 50, 50, 30, 50, 50]'
forecast '.[6].sweep | .of == 5 and .right == 4 and .rollbacks == 1 and .expectedRollbacks == 0.45'
forecast 'length == 2 and .[0].rollbackChance == 0.2' --since 2026-01-01T00:10:30Z
"$coalmine" replay "$work/week.db" --forecast --set analysis.threshold=3 2>/dev/null
[ $? -eq 2 ] || fail "--forecast with a change"
# The picture of a release also has the metric that was only asked for information.
"$coalmine" report "$work/week.db" --at 2026-01-01T00:08:00Z -o "$work/both.svg" || fail "report: exit $?"
grep -q sales "$work/both.svg" || fail "the second bad metric is not drawn"

# A whole copy goes through `kubectl exec` as well, and leaves nothing behind.
"$coalmine" replay "$work/night.db" --copy-to - >"$work/sent" && "$coalmine" replay "$work/sent" --verify >/dev/null ||
    fail "the copy on standard output is not whole"
"$coalmine" replay "$work/night.db" --copy-to - 2>/dev/null >/dev/full
[ $? -eq 4 ] || fail "a copy that does not arrive is taken for one"
[ "$(find "$work" -name 'night.db.copy*')" = "" ] || fail "a copy stays behind"

# With the manifest at hand, the line that sets the bound is named.
cat >"$work/podinfo.yaml" <<'Y'
kind: Canary
metadata: {name: podinfo}
spec:
  analysis:
    metrics:
      - name: request-duration
        thresholdRange: {max: 500}
      - name: request-success-rate
        thresholdRange:
          min: 99
Y
"$coalmine" why "$work/night.db" test/podinfo --canary "$work/podinfo.yaml" | grep -q "set by $work/podinfo.yaml:10: spec" || fail "the line of the bound"

# A picture of the night is that of the same rollout, and a page says how it ended.
if command -v gnuplot >/dev/null; then
    "$coalmine" report "$work/night.db" -o "$work/night.svg" || fail "picture: exit $?"
    grep -q 'test/podinfo: ' "$work/night.svg" && grep -q 'rolled back after 30s' "$work/night.svg" || fail "the picture does not say what it shows"
    "$coalmine" report "$work/stored.db" --at 2026-12-18T19:02:30Z -o "$work/night.html" || fail "page: exit $?"
    grep -q 'promoted' "$work/night.html" || fail "the page does not say how the release ended"
fi
"$coalmine" report "$work/night.db" --canary test/nobody -o "$work/none.svg" 2>/dev/null
[ $? -eq 3 ] || fail "a picture of a Canary that is not in the record"

# Every word of the Canary that is somebody's: names, hosts, labels. The record of the test has some of each.
"$coalmine" scenario "$work/night.db" test/podinfo --anonymous >"$work/anonymous.yaml" || fail "anonymous: exit $?"
"$coalmine" test "$work/anonymous.yaml" >/dev/null || fail "the anonymous one does not pass"
for word in podinfo gate 'http://hook/' cmd; do
    sqlite3 "$work/night.db" 'SELECT canary FROM specs' | grep -q "$word" || fail "$word is not in the record: nothing was tried"
    grep -n "$word" "$work/anonymous.yaml" && fail "$word is in the anonymous scenario"
done
[ $failures -eq 0 ] && echo "$releases releases"
exit $failures
