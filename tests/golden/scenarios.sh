#!/usr/bin/env bash
# The library of scenarios holds, and coalmine test says no when it should: wrong expectations, mistakes in
# a file, missing golden traces; each with its exit code and its place.
set -u
cd "$(dirname "$0")/../.." || exit 1
coalmine=${BUILD:-build}/coalmine
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failures=0

fail() {
    echo "FAILED: $*"
    failures=$((failures + 1))
}
# expect CODE PATTERN COMMAND...: exit code, and a line of its output
expect() {
    local code=$1 pattern=$2 got
    shift 2
    "$@" >"$work/out" 2>&1
    got=$?
    [ "$got" -eq "$code" ] || { fail "$* exited $got, not $code"; cat "$work/out"; }
    grep -q -- "$pattern" "$work/out" || { fail "$* did not say: $pattern"; cat "$work/out"; }
}

expect 0 ' 0 failed, 0 unreadable' "$coalmine" test scenarios

base='canary: {provider: istio, analysis: {interval: 1m, threshold: 5, maxWeight: 50, stepWeight: 50}}'
# a folder may hold other objects beside its scenarios; a file that is named must be one
mkdir "$work/mixed"
printf '%s\nexpect: {phase: Succeeded}\n' "$base" >"$work/mixed/release.yaml"
printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: podinfo}\n---\n' >"$work/mixed/app.yaml"
printf -- '---\napiVersion: v1\nkind: Service\nmetadata: {name: podinfo}\n' >>"$work/mixed/app.yaml"
expect 0 '1 passed, 0 failed, 0 unreadable; 1 file with other Kubernetes objects left out$' "$coalmine" test "$work/mixed"
printf 'resources: [app.yaml]\n' >"$work/mixed/kustomization.yaml"
expect 0 '"scenarios":1,.*"leftOut":2,' "$coalmine" test -o json "$work/mixed"
expect 3 'no scenario to test, and no Canary' "$coalmine" test "$work/mixed/app.yaml"
expect 0 'Succeeded' "$coalmine" simulate "$work/mixed/release.yaml" "$work/mixed/app.yaml"
expect 3 'no Canary and no scenario in the files' "$coalmine" simulate "$work/mixed/app.yaml"
printf 'apiVersion: flagger.app/v1beta1\nkind: Canery\nmetadata: {name: podinfo}\n' >"$work/mixed/misspelt.yaml"
expect 3 'misspelt.yaml' "$coalmine" test "$work/mixed"
expect 3 'misspelt.yaml' "$coalmine" simulate "$work/mixed/release.yaml" "$work/mixed/misspelt.yaml"
rm "$work/mixed/misspelt.yaml" "$work/mixed/release.yaml"
expect 3 'there is no scenario to test' "$coalmine" test "$work/mixed"

printf '%s\nexpect: {phase: Failed, weights: [50, 10, 0], finished: 9m}\n' "$base" >"$work/wrong.yaml"
expect 1 'wrong.yaml:2: expect: phase is Succeeded, expected Failed' "$coalmine" test "$work/wrong.yaml"
expect 1 '  expected  50, 10, 0' "$coalmine" test "$work/wrong.yaml"
expect 1 '  actual    50, \[0\]' "$coalmine" test "$work/wrong.yaml"
expect 1 'finished at 4m, expected 9m' "$coalmine" test "$work/wrong.yaml"
expect 1 'Advance podinfo.test canary weight 50' "$coalmine" test "$work/wrong.yaml"
expect 1 '^not ok 1 - ' "$coalmine" test -o tap "$work/wrong.yaml"
expect 1 '<failure message="expect: phase is Succeeded, expected Failed">' "$coalmine" test -o junit "$work/wrong.yaml"
expect 1 '"outcome":"failed"' "$coalmine" test -o json "$work/wrong.yaml"

printf '%s\nexpect:\n  never:\n    canaryWeight: {above: 40}\n    event: /Advance/\n' "$base" >"$work/never.yaml"
expect 1 'never.yaml:4: expect.never: at 1m, never expected: canary weight was 50' "$coalmine" test "$work/never.yaml"
expect 1 'never expected: Advance podinfo.test canary weight 50' "$coalmine" test "$work/never.yaml"

# a run lasts as long as the file says, and sees the hooks that open late
cat >"$work/long.yaml" <<'END'
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 5, maxWeight: 50, stepWeight: 50, webhooks: [{name: gate, type: confirm-promotion, url: "http://gate/"}]}
hooks: {gate: {at: {0s: closed, 5h: open}}}
expect: {phase: Succeeded}
END
expect 0 '1 passed' "$coalmine" test "$work/long.yaml"
sed 's/5h: open/5h30m: open/' "$work/long.yaml" >"$work/until.yaml"
echo 'until: 6h' >>"$work/until.yaml"
expect 0 '1 passed' "$coalmine" test "$work/until.yaml"

cat >"$work/mistakes.yaml" <<'END'
canary: {provider: istio, analysis: {interval: 1m, threshold: 5, maxWeight: 50, stepWeigth: 50}}
END
expect 3 'mistakes.yaml:1:.*stepWeigth' "$coalmine" test "$work/mistakes.yaml"
cat >"$work/mistakes.yaml" <<'END'
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 5
    maxWeight: 50
    stepWeight: 50
    metrics: [{name: cpu, query: "x", thresholdRange: {max: 1}, interval: 1m}]
tineline: []
world: {replicas: many, startup: 5}
timeline:
  - {at: 5, deploy: v2}
  - {at: 1m, command: promot}
hooks: {gate: 200}
metrics: {request-success-rate: 99x3y}
expect: {phase: Suceeded, weights: 50}
END
for line in 'mistakes.yaml:9:1: error: .tineline: unknown field' 'hint: did you mean timeline?' \
    'mistakes.yaml:10:19: error: .world.replicas: expected a whole number' \
    'mistakes.yaml:10:34: error: .world.startup: expected a duration' \
    'mistakes.yaml:12:10: error: .timeline\[0\].at: expected a duration' \
    'mistakes.yaml:13:23: error: .timeline\[1\].command: unknown command "promot"' \
    'hint: did you mean promote?' 'Canary podinfo has no webhook "gate"' \
    'metric cpu of Canary podinfo has no source of values' \
    'mistakes.yaml:15:33: error: .metrics.request-success-rate: at character 5' \
    'mistakes.yaml:16:17: error: .expect.phase: unknown phase "Suceeded"' 'hint: did you mean Succeeded?' \
    'mistakes.yaml:16:36: error: .expect.weights: expected a list'; do
    expect 3 "$line" "$coalmine" test "$work/mistakes.yaml"
done

# a name that nobody has would let a test pass that tests nothing
cat >"$work/names.yaml" <<'END'
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 5
    maxWeight: 50
    stepWeight: 10
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
      - {name: request-duration, thresholdRange: {max: 500}, interval: 1m}
    webhooks: [{name: approve, type: confirm-promotion, url: "http://x/"}]
timeline:
  - {at: 0s, deploy: v2}
  - {at: 1m, open: aproved}
metrics:
  request-sucess-rate: [99.9, 97]
  request-duration: {versions: {v22: 100, default: 90}}
expect:
  checks: {request-duraton: {fail: 0}}
  hooks: {aprove: 0}
  events: ["Advance podinfo.test canary wieght 10", "Advance podinfo.test canary weight 20"]
  never:
    hook: aprove
    event: ["Rolling back shop.test failed checks threshold reached 5", "a proxy's own words", "/Halt .* request-sucess-rate/", "/request-success-rates? .*threshold/"]
    alert: "Canary is waiting for aproval."
END
for line in 'names.yaml:14:20: error: Canary podinfo has no webhook "aproved"' \
    'names.yaml:16:3: error: .metrics: Canary podinfo has no metric "request-sucess-rate"' \
    'hint: did you mean request-success-rate?' 'names.yaml:17:33: error: revision "v22" is never deployed' \
    'names.yaml:19:12: error: .expect.checks.request-duraton: Canary podinfo has no metric' \
    'names.yaml:20:11: error: .expect.hooks.aprove: Canary podinfo has no webhook "aprove"' \
    'names.yaml:21:12: error: .expect.events\[0\]: Canary podinfo has no event with this text' \
    'hint: did you mean "/Advance podinfo.test canary weight \.\*/"?' 'names.yaml:23:11: error: .expect.never.hook: ' \
    'names.yaml:24:13: error: .expect.never.event\[0\]: ' 'hint: did you mean "/Rolling back podinfo.test failed' \
    'names.yaml:24:[0-9]*: error: .expect.never.event\[2\]: Canary podinfo has no metric or webhook "request-sucess-rate"' \
    'names.yaml:25:12: error: .expect.never.alert: ' 'hint: did you mean "Canary is waiting for approval."?'; do
    expect 3 "$line" "$coalmine" test "$work/names.yaml"
done
[ "$(grep -c ' error: ' "$work/out")" -eq 10 ] || fail 'other texts than the misspelt ones are refused'

# what cannot happen, or not then, lets it pass as well
cat >"$work/lies.yaml" <<'END'
canary: {provider: istio, analysis: {interval: 1m, threshold: 5, maxWeight: 50, stepWeight: 10}}
until: 1h
world: {revisions: {v3: {startup: never}}}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 1m, edit: {analysis: {treshold: 1}}}
  - {at: 2h, note: too late}
faults: [{fail: save, from: 5m, to: 2m}, {fail: save, from: 60s, to: 1m}]
expect:
  events: []
  states: [{at: 3m}]
  never:
    canaryWeight: {above: 100}
    failedChecks: {below: 0}
    event: /Roling back/
    alert: Canary has failed
END
for line in 'lies.yaml:3:21: warning: revision "v3" is never deployed' \
    'lies.yaml:6:32: error: .spec.analysis.treshold: unknown field' 'hint: did you mean threshold?' \
    'lies.yaml:7:10: warning: .timeline: the run ends at 1h: what is written for 2h never happens' \
    'lies.yaml:8:37: warning: .faults: the time ends at 2m, before it begins' \
    'lies.yaml:8:70: warning: .faults: the time begins and ends at 1m' \
    'lies.yaml:10:11: warning: .expect.events: every run matches an empty list' \
    'lies.yaml:11:12: warning: .expect.states\[0\]: the state expects nothing' \
    'lies.yaml:13:19: warning: .expect.never.canaryWeight: .* cannot fail' 'lies.yaml:14:19: warning: .*failedChecks' \
    'lies.yaml:15:12: error: .expect.never.event: no event of Canary podinfo has the word "Roling"' \
    'lies.yaml:16:12: error: .expect.never.alert: Canary podinfo has no alert with this text'; do
    expect 3 "$line" "$coalmine" test "$work/lies.yaml"
done
[ "$(grep -c ' error: ' "$work/out")" -eq 3 ] || fail "$(grep -c ' error: ' "$work/out") mistakes, not 3"
# expressions mean what they do in Go
cat >"$work/digits.yaml" <<END
$base
expect: {never: {event: ['/weight \d+\$/', '/(?i)ADVANCE/']}}
END
expect 1 'never expected: Advance podinfo.test canary weight 50' "$coalmine" test "$work/digits.yaml"
expect 1 '2 expectations: 0 passed' "$coalmine" test "$work/digits.yaml"

# so would a test without a rollout, or without expectations
printf '%s\n' "$base" >"$work/bare.yaml"
expect 1 'bare.yaml: it expects nothing' "$coalmine" test "$work/bare.yaml"
printf '%s\ntimeline: [{at: 0s, deploy: v1}]\nexpect: {never: {phase: Failed}}\n' "$base" >"$work/idle.yaml"
expect 1 'idle.yaml: no rollout took place' "$coalmine" test "$work/idle.yaml"
expect 0 ' 0 failed, 0 unreadable$' "$coalmine" test --require-expect scenarios
expect 3 'message="the scenario cannot be read"' "$coalmine" test -o junit "$work/names.yaml"

# a scenario may come from standard input
expect 0 '1 passed' "$coalmine" test - <<<"$base"$'\n''expect: {phase: Succeeded}'

printf '%s\ntrace: true\n' "$base" >"$work/golden.yaml"
expect 1 'golden.trace is missing' "$coalmine" test "$work/golden.yaml"
expect 0 '1 passed' "$coalmine" test --update "$work/golden.yaml"
expect 0 '1 passed' "$coalmine" test "$work/golden.yaml"
grep -q 'event Normal Progressing Advance podinfo.test canary weight 50' "$work/golden.trace" || fail 'the trace lacks an event'
sed -i 's/canary weight 50/canary weight 60/' "$work/golden.trace"
expect 1 '    - .*canary weight 60' "$coalmine" test "$work/golden.yaml"
expect 1 '    + .*canary weight 50' "$coalmine" test "$work/golden.yaml"

expect 3 'no scenario to test' "$coalmine" test --run nothing-like-this scenarios
expect 2 "try 'coalmine test --help'" "$coalmine" test --output yaml scenarios
expect 3 'No such file' "$coalmine" simulate "$work/absent.yaml"
expect 0 'Rolling back podinfo.test failed checks threshold reached 2' "$coalmine" simulate scenarios/bad-release.yaml
expect 0 ' · request-duration not checked' "$coalmine" simulate scenarios/bad-release.yaml
expect 0 'max canary traffic: 1 of 20 pods (5%)' "$coalmine" simulate scenarios/strategies/weight-by-pods.yaml
expect 0 '"phase":"Failed"' "$coalmine" simulate -o json scenarios/bad-release.yaml
"$coalmine" simulate -o json scenarios/*/*.yaml scenarios/bad-release.yaml | jq -e 'length > 60' >/dev/null || fail 'the JSON of all scenarios is no JSON'
expect 0 'played\|Succeeded' "$coalmine" simulate scenarios/manifests/podinfo-istio.yaml
expect 0 '✗ test/podinfo: Failed' "$coalmine" simulate --db "$work/run.db" scenarios/bad-release.yaml
[ "$(sqlite3 "$work/run.db" 'select count(*) from checks')" = 4 ] || fail 'the database does not hold the four checks'

[ "$failures" -eq 0 ] && echo "all passed"
[ "$failures" -eq 0 ]
