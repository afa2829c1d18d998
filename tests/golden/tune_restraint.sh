#!/usr/bin/env bash
# Without a history, `tune` leaves a good Canary alone, and breaks no scenario among its inputs.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

repository() { # EXPECTATION: of a release with two bad checks, which today's threshold of 5 survives
    mkdir deploy tests
    cat >deploy/canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 60s
    threshold: 5
    stepWeight: 10
    maxWeight: 50
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
END
    cat >tests/blip.yaml <<END
canary: {from: ../deploy, name: web}
metrics: {request-success-rate: 100x3 90x2 100x20}
expect: {phase: $1}
END
}
advises() { # THRESHOLD FILE...
    exits 0 "$coalmine" tune "${@:2}" --rps 100 --runs 400 --set analysis.threshold=2,4 -o json
    equals "$(jq .patch.spec.analysis.threshold "$out")" "$1"
    does_not_say 'several Canaries'
}

test_a_canary_that_meets_the_objective_stays() {
    repository Succeeded
    exits 0 "$coalmine" tune deploy --rps 100 --runs 20
    says 'change nothing; the Canary already meets the objective'
    does_not_say 'spec:'
}
test_its_json_has_the_keys_of_any_advice() {
    local keys='[keys, (.settings[0] | keys, (.set | keys))]'
    repository Succeeded
    exits 0 "$coalmine" tune deploy --rps 100 --runs 400 -o json
    jq -e '.found and .changesNothing and .patch == {} and .settings[0].rates == .present and .settings[0].set["analysis.threshold"] == 5' "$out"
    cp "$out" kept.json
    exits 0 "$coalmine" tune deploy --rps 100 --runs 400 --max-duration 2m --give-up late-errors -o json
    jq -e '.changesNothing | not' "$out"
    equals "$(jq -c "$keys" kept.json)" "$(jq -c "$keys" "$out")"
}
test_a_passing_scenario_limits_the_advice() {
    repository Succeeded
    advises 2 deploy
    advises 4 deploy tests
    advises 4 tests
    exits 1 "$coalmine" tune - tests --rps 100 --runs 400 --set analysis.threshold=2 <deploy/canary.yaml
    says tests/blip.yaml
}
test_a_failing_scenario_does_not() {
    repository Waiting
    advises 2 .
}
test_a_scenario_of_another_canary_does_not() {
    repository Succeeded
    sed s/web/api/ deploy/canary.yaml >deploy/api.yaml
    advises 2 . --name api
}

run_cases
