#!/usr/bin/env bash
# Every command finds the same autoscaler for a Canary, and takes an object without a namespace as the last resort.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/web_objects.sh
. "$root/tests/support/web_objects.sh"

# The first step has one pod, so its share tells how many pods a command has found.
first_step_has() { # PERCENT
    exits 0 "$coalmine" explain app.yaml
    says "weights are shares of $((100 / $1)) pods"
    printf '%s\n' 'canary: app.yaml' >story.yaml
    exits 0 "$coalmine" simulate -o json story.yaml
    equals "$(jq '[.[0].rows[].canaryShare | select(. > 0)][0]' "$out")" "$1"
}
slow_pods() { web_deployment 2 120; } # they miss the deadline of this Canary:
impatient() { web_canary istio 'progressDeadlineSeconds: 60'; }

test_in_place_any_autoscaler_keeps_the_replicas_in_its_range() {
    { web_deployment && web_hpa 2 6 && web_canary in-place; } >app.yaml
    first_step_has 50
    { web_deployment 1 && web_hpa 4 6 other-name && web_canary in-place; } >app.yaml
    first_step_has 25
    { web_deployment 10 && web_hpa 2 5 && web_canary in-place; } >app.yaml
    first_step_has 20
    { web_deployment 4 && web_hpa 2 6 && web_canary in-place; } >app.yaml
    first_step_has 25
}

test_a_sweep_counts_an_autoscaler_with_and_without_a_reference() {
    local scaled
    for scaled in '' yes; do
        { web_deployment && web_hpa 2 6 && web_canary in-place; } >app.yaml
        exits 0 "$coalmine" sweep --runs 100 --rps 100 --errors 5% app.yaml
        grep -E '^ +100 +5%' "$out" >"row$scaled"
    done
    cmp row rowyes
}

test_audit_finds_the_same_objects() {
    { ns='' web_deployment '' 120 && ns='' web_hpa 20 30 && web_canary in-place; } >loose.yaml
    { web_deployment '' 120 && web_hpa 20 30 && scaled=yes web_canary in-place; } >named.yaml
    exits 0 "$coalmine" audit --runs 100 --since 2d --rps 100 named.yaml
    says 'with 20'
    cp "$out" expected
    exits 0 "$coalmine" audit --runs 100 --since 2d --rps 100 loose.yaml
    diff expected "$out"
}

test_the_autoscaler_of_another_kind_does_not_count() {
    { web_deployment 10 && web_hpa 2 4 | sed 's/kind: Deployment/kind: StatefulSet/' && web_canary in-place; } >app.yaml
    first_step_has 10
}

test_an_autoscaler_without_a_namespace_comes_last() {
    { web_deployment && ns='' web_hpa 2 6 first && web_canary in-place; } >app.yaml
    first_step_has 50
    web_hpa 4 6 second >>app.yaml
    first_step_has 25
}

test_the_autoscaler_of_another_environment_does_not_count() {
    local one other
    for other in envs/dev:envs/prod clusters/east:clusters/west; do
        one=${other%:*} other=${other#*:}
        rm -rf old new && mkdir -p "old/$one" "old/$other"
        { web_deployment && web_hpa 2 3 && web_canary in-place; } >"old/$one/app.yaml"
        { web_deployment 10 && web_canary in-place; } >"old/$other/app.yaml"
        exits 0 "$coalmine" explain old
        says 'weights are shares of 2 pods'
        says 'weights are shares of 10 pods'
        cp -r old new && sed -i 's/replicas: 10/replicas: 4/' "new/$other/app.yaml"
        exits 0 "$coalmine" diff --runs 100 old new
        says 'replicas: 10 → 4'
    done
    mkdir rendered && cp "old/$one/app.yaml" rendered/a.yaml && cp "old/$other/app.yaml" rendered/b.yaml
    exits 0 "$coalmine" explain rendered
    says 'weights are shares of 2 pods'
    says 'weights are shares of 10 pods'
}

test_an_autoscaler_in_a_folder_of_its_own_counts() {
    mkdir -p deploy/{apps,canaries,scalers}
    web_deployment 10 >deploy/apps/web.yaml
    web_canary in-place >deploy/canaries/web.yaml
    web_hpa 2 5 >deploy/scalers/web.yaml
    exits 0 "$coalmine" explain deploy
    says 'weights are shares of 5 pods'
}

test_a_canary_takes_a_deployment_without_a_namespace() {
    { ns='' slow_pods && impatient; } >app.yaml
    exits 1 "$coalmine" test app.yaml
    exits 1 "$coalmine" test -n shop app.yaml
    exits 0 "$coalmine" test -n other app.yaml
    { ns='' web_deployment 20 120 && web_canary istio; } >app.yaml
    exits 4 "$coalmine" prove --no-stories --mishaps 0 --done-within 8m app.yaml
}

test_a_scenario_takes_it_from_a_folder_above() {
    mkdir -p deploy/prod
    ns='' slow_pods >deploy/app.yaml
    impatient >deploy/prod/canary.yaml
    printf '%s\n' 'canary: deploy' 'expect: {phase: Failed}' >story.yaml
    exits 0 "$coalmine" test story.yaml
    printf '%s\n' 'canary: deploy' 'world: {pods: simple, startup: 10s}' 'expect: {phase: Succeeded}' >story.yaml
    exits 0 "$coalmine" test story.yaml
}

test_a_namesake_of_another_namespace_or_folder_is_not_taken() {
    { ns=default slow_pods && impatient; } >app.yaml
    exits 0 "$coalmine" test app.yaml
    mkdir -p envs/{dev,prod}
    ns='' slow_pods >envs/dev/app.yaml
    impatient >envs/prod/canary.yaml
    exits 0 "$coalmine" test envs
}

test_the_deployment_that_names_the_namespace_wins_from_further_away() {
    mkdir -p deploy/prod
    { ns='' slow_pods && impatient; } >deploy/app.yaml
    web_deployment 2 >deploy/prod/app.yaml
    exits 0 "$coalmine" test deploy
}

test_a_canary_takes_a_metric_template_without_a_namespace() {
    web_canary istio | sed 's/name: request-success-rate/name: good, templateRef: {name: good}/' >app.yaml
    exits 1 "$coalmine" test --require-expect app.yaml
    cat >>app.yaml <<'END'
--- {apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: good}, spec: {provider: {type: prometheus, address: "http://127.0.0.1:1"},
  query: '100 * sum(rate(http_requests_total{pod=~"{{ pods }}", code!~"5.."}[1m])) / sum(rate(http_requests_total{pod=~"{{ pods }}"}[1m]))'}}
END
    exits 0 "$coalmine" test --require-expect app.yaml
}

run_cases
