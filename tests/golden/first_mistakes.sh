#!/usr/bin/env bash
# The messages that a new user is likely to meet say what happened, and what to do instead.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/until.sh
. "$root/tests/support/until.sh"
export KUBECONFIG=$work/kubeconfig

scenario() { # LINE...: writes tests/s.yaml, and its Canary in deploy/
    mkdir -p deploy tests
    cat >deploy/web.yaml <<END
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web}, spec: {provider: istio,
  service: {port: 80}, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web},
  analysis: {interval: 1m, threshold: 3, stepWeights: [10, 50],
    webhooks: [{name: smoke, type: pre-rollout, url: "http://tester.test/"}],
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]}}}
END
    printf '%s\n' "canary: {from: ${from-../deploy}}" "$@" >tests/s.yaml
}
is_refused() { # HINT
    exits 3 "$coalmine" test tests/s.yaml
    says "hint: $1"
}

test_values_by_time_get_an_example_that_works() {
    scenario 'metrics: {request-success-rate: {0s: 100, 2m: 96}}'
    is_refused 'write values by time as'
    scenario "metrics: {request-success-rate: $(grep -o '{during.*}' "$out")}" 'expect: {phase: Failed}'
    exits 0 "$coalmine" test --require-expect tests/s.yaml
    says 'was 96.00%'
}
test_a_boolean_is_no_answer_of_a_webhook() {
    scenario 'hooks: {smoke: false}'
    is_refused 'write an HTTP status'
    says 'unknown answer "false"'
}
test_a_path_is_relative_to_the_scenario() {
    from=deploy scenario
    is_refused 'paths are relative to the scenario'
    from=$PWD/gone.yaml scenario
    exits 3 "$coalmine" test tests/s.yaml
    does_not_say 'paths are relative'
}
test_a_second_scenario_differs_from_an_incomplete_object() {
    scenario --- 'canary: {from: ../deploy}'
    is_refused 'use one file for each scenario'
    scenario --- 'kind: Service'
    is_refused 'a Kubernetes object needs both apiVersion and kind'
}
test_checks_without_traffic_have_not_failed() {
    scenario 'model: {requests: 0}' 'hooks: {smoke: [500, 200]}'
    exits 0 "$coalmine" simulate tests/s.yaml
    says '11 checks, 1 failed, 10 waited for traffic;'
    exits 0 "$coalmine" simulate tests/s.yaml --profile flagger-1.44
    says '3 checks, 3 failed;'
}
test_checks_without_their_denied_load_test_have_not_failed() {
    exits 0 "$coalmine" simulate "$root/scenarios/denials/load-test.yaml"
    says '60 checks, 0 failed, 58 waited for traffic;'
}
test_an_invalid_canary_is_counted_as_invalid() {
    scenario
    sed -i 's/threshold: 3/threshold: many/' deploy/web.yaml
    exits 3 "$coalmine" test deploy
    says '1 unreadable or invalid'
}
test_several_rates_do_not_look_like_one_number() {
    scenario
    exits 0 "$coalmine" sweep deploy --rps 1,20,300 --runs 10
    says '1, 20 and 300 req/s'
}
test_the_id_of_a_rule_leads_to_its_page() {
    exits 3 "$coalmine" explain CM503
    says 'coalmine check --explain CM503'
    exits 2 "$coalmine" help CM503
    says 'coalmine check --explain CM503'
    exits 0 "$coalmine" check --explain CM503
}
test_why_asks_for_a_name() {
    exits 3 "$coalmine" why
    says 'coalmine why NAMESPACE/NAME'
}
test_a_kind_before_the_name_is_taken_as_a_namespace() {
    trap 'kill $(jobs -p)' EXIT
    scenario
    sed -i 's/metadata: {/&namespace: canary, /' deploy/web.yaml
    echo '{apiVersion: v1, kind: Namespace, metadata: {name: canary}}' >namespace.yaml
    "$coalmine" cluster --port 0 --apply "$root/crds" --apply namespace.yaml --apply deploy --write-kubeconfig "$KUBECONFIG" &
    until_true test -s "$KUBECONFIG"
    exits 4 "$coalmine" abort canary/shop
    says "'canary' is taken as the namespace; write shop or NAMESPACE/shop"
    exits 3 "$coalmine" status canary/shop
    says 'taken as the namespace'
    exits 0 "$coalmine" status canary/web
    does_not_say 'taken as the namespace'
}

test_an_annotation_does_not_recommend_the_typo_of_a_built_in_metric() {
    sed 's/- name: request-success-rate/- name: request-sucess-rate/; s|^  name: podinfo|&\n  annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100}|' \
        "$root/docs/checks/base.yaml" >canary.yaml
    exits 1 "$coalmine" check canary.yaml
    says 'rename the metric request-sucess-rate to request-success-rate'
    does_not_say 'did you mean request-sucess-rate'
}

run_cases
