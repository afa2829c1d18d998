#!/usr/bin/env bash
# A failing `test` begins with its cause, names it once, and offers the `simulate` command that shows the release.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
PATH=${coalmine%/*}:$PATH

scenario() { # NAME VERSION EXPECTATION
    printf '%s\n' 'canary: {from: "-", name: prod/shop}' "model: {requests: 100, versions: {v2: {$2}}}" "expect: {$3}" >"tests/$1.yaml"
}
project() { # EDIT: of the Canary, for sed
    mkdir -p 'my chart' tests
    sed "$1" >'my chart/canary.yaml' <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: shop
  namespace: prod
  annotations: {coalmine.dev/series: http_requests_total status=code}
spec:
  skipAnalysis: false
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [10, 25, 50]
    metrics:
      - {name: request-4xx-rate, thresholdRange: {max: 25}}
      - {name: request-success-rate, thresholdRange: {min: 99}}
END
    cat >tests/series.yaml <<END
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: shop, namespace: prod}
spec: {series: [{name: http_requests_total, labels: {code: [], namespace: [prod], pod: []}}]}
END
    scenario healthy 'errors: 0.1%' 'phase: Succeeded'
    scenario incident 'errors: 9%' 'phase: Failed'
}
fails_with() { # CAUSE OPTION...: the only line that points to the Canary follows the first FAILED
    exits 1 coalmine test 'my chart' tests "${@:2}"
    equals "$(grep -m1 -A1 ^FAILED "$out" | tail -n 1)" "  my chart/canary.yaml:$1"
    equals "$(cat "$out" "$err" | grep -c 'canary.yaml:')" 1
    does_not_say 'what happened'
}
hints_show() { # COUNT TEXT: each offered command plays one release
    local commands command
    mapfile -t commands < <(sed -n 's/^  timeline: //p' "$out")
    equals "${#commands[@]}" "$1"
    for command in "${commands[@]}"; do
        exits 0 bash -c "$command"
        equals "$(grep -c 'what happened' "$out")" 1
        says "$2"
    done
}

test_a_misspelt_series_is_named_once() {
    local cause='6: coalmine.dev/series: it asks for the series http_request_total, which tests/series.yaml does not list; did you mean "http_requests_total"?' format
    project 's/http_requests_total/http_request_total/'
    fails_with "$cause" --require-expect
    does_not_say warning
    hints_show 3 'no value'
    for format in json junit tap; do # their readers see one case at a time
        exits 1 coalmine test --require-expect 'my chart' tests -o "$format"
        equals "$(grep -c 'it asks for the series' "$out")" 3
    done
}

test_only_the_metric_that_is_meant_to_see_a_fault_is_blamed() {
    project 's/min: 99/min: 90/'
    fails_with '18: metric request-success-rate: its bound (min 90%) lets 91.00% pass'
    hints_show 1 'request-4xx-rate 0.00%, max 25%'
    scenario incident 'refusals: 20%' 'phase: Failed'
    fails_with '17: metric request-4xx-rate: its bound (max 25) lets 20.00 pass'
}

test_a_late_fault_is_the_cause_and_the_advised_bake_time_stops_it() {
    local onset cause watch
    while IFS='|' read -r onset cause; do
        project ''
        scenario incident "onset: {$onset, errors: 9%}" 'phase: Failed'
        exits 1 coalmine test 'my chart' tests
        says "tests/incident.yaml:2: the fault begins $cause"
        says steps
        does_not_say 'its bound'
        watch=$(grep -o 'coalmine.dev/watch: [0-9a-z]*' "$out")
        project "s|annotations: {|&$watch, |"
        scenario incident "onset: {$onset, errors: 9%}" 'phase: Failed'
        exits 0 coalmine test --require-expect 'my chart' tests
        does_not_say warning
    done <<END
after: 5m|5m after the version starts, but the last check was after 4m
after: 4m|4m after the version starts, but the last check was after 4m
at: 20m, after: 1m|at 20m, but the last check was at 4m
weight: 60|at a weight of 60%, but no check saw more than 50%
END
}

test_a_fault_that_fills_only_a_part_of_the_window_is_called_late() {
    project ''
    scenario incident 'onset: {after: 3m45s, errors: 2%}' 'phase: Failed'
    exits 1 coalmine test 'my chart' tests
    says 'the last check saw only 15s of it'
    says 'add a bake time'
}

test_a_guessed_field_of_a_scenario_gets_the_real_ones() {
    project ''
    scenario incident 'beginning: 5m' 'phase: Failed'
    exits 3 coalmine test 'my chart' tests
    says 'hint: one of errors, refusals, latency, onset'
}

test_a_bound_is_blamed_for_a_late_fault_that_the_checks_saw() {
    project 's/min: 99/min: 90/'
    scenario incident 'onset: {weight: 25, errors: 9%}' 'phase: Failed'
    fails_with '18: metric request-success-rate: its bound (min 90%) lets 91.00% pass'
}

test_a_bake_time_is_advised_only_where_there_can_be_one() {
    project 's/stepWeights: .*/iterations: 3\n    match: [{headers: {user: {exact: a}}}]/'
    scenario incident 'onset: {after: 1h, errors: 9%}' 'phase: Failed'
    exits 1 coalmine test 'my chart' tests
    says 'raise `iterations`'
    does_not_say 'bake time'
    project 's/provider: istio/provider: kubernetes/; s|annotations: {|&coalmine.dev/in-place: "true", |'
    scenario incident 'onset: {after: 1h, errors: 9%}' 'phase: Failed'
    exits 1 coalmine test 'my chart' tests
    says 'use more or longer steps'
    does_not_say 'bake time'
}

test_a_rollback_before_the_fault_gets_a_warning() {
    project 's/min: 99/min: 99.99/'
    scenario incident 'errors: 0.1%, onset: {after: 5m, errors: 9%}' 'phase: Failed'
    exits 0 coalmine test 'my chart' tests/incident.yaml
    says 'warning: the rollback came before the fault'
}

test_a_value_that_stands_for_good_is_not_blamed() {
    project 's/min: 99/min: 90/'
    echo 'metrics: {request-4xx-rate: good}' >>tests/incident.yaml
    fails_with '18: metric request-success-rate: its bound (min 90%) lets 91.00% pass'
    sed -i 's/: good/: [good, 3]/' tests/incident.yaml
    exits 1 coalmine test 'my chart' tests
    says 'its bound (max 25) lets 3.00 pass'
}

test_an_assumed_latency_is_not_blamed() {
    project '/annotations/d; s/request-4xx-rate/request-duration/; s/max: 25/max: 900/'
    rm tests/series.yaml
    scenario incident 'onset: {after: 1s, slowdown: 3}' 'phase: Failed'
    exits 1 coalmine test 'my chart' tests
    says 'tests/incident.yaml:2: metric request-duration sees an assumed latency'
    does_not_say 'its bound'
    sed -i 's/max: 900/max: 20/' 'my chart/canary.yaml'
    exits 1 coalmine test 'my chart' tests
    says 'tests/healthy.yaml:2: metric request-duration sees an assumed latency'
}

test_a_skipped_analysis_is_the_cause() {
    project 's/skipAnalysis: false/skipAnalysis: true/'
    fails_with '8: skipAnalysis promotes every version without a check' --require-expect
    hints_show 2 '(promoted); 0 checks'
}

test_an_unexpected_rollback_names_its_check() {
    project 's/min: 99/min: 99.99/'
    sed 's/name: shop/name: cart/' 'my chart/canary.yaml' >'my chart/other.yaml'
    fails_with '1: rolled back because request-success-rate was 99.90% (min 99.99%)' --seed 7
    hints_show 1 'seed 7'
}

test_without_a_known_cause_the_timeline_follows() {
    project ''
    scenario incident 'latency: {p50: 2s, p99: 9s}' 'phase: Failed'
    exits 1 coalmine test 'my chart' tests
    says 'what happened'
    does_not_say 'canary.yaml:'
    does_not_say 'coalmine simulate'
}

test_simulate_plays_a_scenario_of_the_given_manifests_once() {
    project ''
    exits 0 coalmine simulate - tests/incident.yaml <'my chart/canary.yaml'
    equals "$(grep -c 'what happened' "$out")" 1
    says 'prod/shop: Failed'
    does_not_say 'contains no scenario'
    scenario incident 'erors: 9%' 'phase: Failed'
    exits 3 coalmine simulate 'my chart' tests/incident.yaml
    says erors
    does_not_say 'no Canary'
    does_not_say 'what happened'
}

test_an_empty_answer_that_waits_is_no_failed_query() {
    project 's/interval: 1m$/interval: 30s/'
    printf '%s\n' 'canary: ../my chart' 'metrics: {request-success-rate: _}' >tests/silent.yaml
    exits 0 coalmine simulate tests/silent.yaml
    says '… request-success-rate no value'
    does_not_say 'request-success-rate query failed'
}

run_cases
