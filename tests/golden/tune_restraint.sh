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
    exits 0 "$coalmine" tune deploy --rps 100 --runs 400 --max-duration 3m --give-up late-errors -o json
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

# The objective is missed at 2 req/s. The same grid gets all runs with --set, which does not avoid the overlapping windows of CM204.
# The race relies on this, when it leaves out the higher thresholds of a setting.
test_a_higher_threshold_stops_no_more_bad_releases_and_costs_more() {
    local options
    repository Succeeded
    for options in '--rps 0.2' '--rps 3' '--rps 3 --profile flagger-1.44'; do
        # shellcheck disable=SC2086 # several options
        exits 0 "$coalmine" sweep deploy $options --errors 3% --runs 200 --set analysis.threshold=2,3,5,8,12 -o json
        jq -e '[.cells[].rollback.count] | . == (sort | reverse)' "$out"
        jq -e '[.cells[].badRequests.mean] | . == sort and .[0] < .[-1]' "$out"
    done
}
test_the_race_finds_what_all_runs_find() {
    local unwarned='def seconds: (.[:-1] | tonumber) * (if endswith("m") then 60 else 1 end);
        .settings[] | select([.set[]] | ((.[2] | seconds) / (.[0] | seconds) | ceil) < .[1])'
    repository Succeeded
    sed -i 's/stepWeight: 10/stepWeights: [25, 50]/; /maxWeight/d' deploy/canary.yaml
    exits 0 "$coalmine" tune deploy --rps 2 --runs 2400 --comply counted-requests -o json
    cp "$out" raced.json
    jq -e 'any(.settings[]; .runs == 150) and all(.settings[] | select(.meets); .runs == 2400)' raced.json
    exits 0 "$coalmine" tune deploy --rps 2 --runs 2400 --comply counted-requests -o json --set analysis.interval=15s,30s,1m,2m,5m \
        --set analysis.threshold=2,3,5,8,12 --set 'analysis.metrics[0].interval=30s,1m,5m'
    jq -e 'all(.settings[]; .runs == 2400)' "$out"
    equals "$(jq -c '.settings[0] | [.set, .rates]' raced.json)" "$(jq -c "first($unwarned) | [.set, .rates]" "$out")"
}

# A release takes five intervals, so 25m.
tune_slow_canary() { # EXIT-CODE [OPTION]...
    if [ ! -e history.db ]; then
        repository Succeeded
        sed -i 's/interval: [0-9]*[sm]/interval: 5m/; s/threshold: 5/threshold: 3/; s/stepWeight: 10/stepWeight: 25/' deploy/canary.yaml
        exits 0 "$coalmine" audit deploy --generate --since 3d --history history.db --runs 100
    fi
    exits "$1" "$coalmine" tune deploy --history history.db --runs 400 --max-false-rollbacks 20% "${@:2}"
}
test_a_stated_duration_binds_with_a_history() {
    tune_slow_canary 0 --max-duration 25m
    says 'The Canary meets the objective'
    tune_slow_canary 0 --max-duration 16m
    says 'Recommended: interval: 5m → 3m'
    tune_slow_canary 1 --max-duration 20s --comply counted-requests -o json
    jq -e '(.found | not) and .bolderAdvice == null and .leftOutPeriods == []' "$out"
}
test_the_default_duration_does_not() {
    tune_slow_canary 0
    sed -i 's/interval: 5m/interval: 10m/' deploy/canary.yaml
    tune_slow_canary 0
    says 'The Canary meets the objective'
}
test_a_limit_that_costs_a_fault_names_the_option_that_reaches_it() {
    local options
    tune_slow_canary 1 --max-duration 8m --comply counted-requests
    mapfile -t options < <(grep -o -- '--give-up=[a-z-]*' "$out")
    tune_slow_canary 0 --max-duration 8m --comply counted-requests "${options[@]}" --write
    says 'metric interval: 5m → '
    exits 0 "$coalmine" check --profile flagger-1.44 --fail-on warning deploy
    tune_slow_canary 0 --max-duration 8m --comply counted-requests
    says 'The Canary meets the objective'
}

run_cases
