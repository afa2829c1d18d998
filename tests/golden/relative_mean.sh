#!/usr/bin/env bash
# request-mean-duration without a bound, in the Canary that docs/guides/many-services.md prints: each command, and the real operator.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

canary() { # [SED SCRIPT]
    sed -n '/^## One analysis for all services/,/^## List/p' "$root/docs/guides/many-services.md" |
        sed '1,/^```yaml$/d; /^```$/,$d; s/{{ .Release.Name }}/podinfo/' | sed "${1-}"
}
annotated() { canary "/^  annotations:/a\\    coalmine.dev/$1"; }
bounded() { canary "s/request-mean-duration}/request-mean-duration, thresholdRange: {max: $1}}/"; }
on_istio() { sed '/in-place/d; s/provider: kubernetes/provider: istio/'; }
# The percentage of releases that are rolled back, for the Canary on standard input.
rolled_back() { # OPTION OF SWEEP...
    "$coalmine" sweep - --rps "${rps-20}" --errors 0.1% --latency "${latency-15ms,60ms}" --runs 200 -o json "$@" |
        jq -e '.cells[0].rollback.p * 100 | round'
}
stops() { local p && p=$(rolled_back "$@") && [ "$p" -ge 93 ] || fail "only $p% are rolled back"; }
promotes() { local p && p=$(rolled_back "$@") && [ "$p" -le 4 ] || fail "$p% are rolled back"; }

test_check_accepts_it_only_with_steps_by_weight() {
    canary >canary.yaml
    exits 0 "$coalmine" check --fail-on warning canary.yaml
    canary 's/stepWeights.*/iterations: 5/' | on_istio >canary.yaml
    exits 1 "$coalmine" check --fail-on warning canary.yaml
    says 'only steps by weight compare it with the primary'
}
test_explain_simulate_test_and_prove_take_it_as_relative() {
    canary >canary.yaml
    exits 0 "$coalmine" explain canary.yaml
    says "request-mean-duration fails above twice the primary's mean"
    exits 0 "$coalmine" simulate canary.yaml --latency 900ms
    says '(relative to the primary)'
    says Failed
    exits 0 "$coalmine" test canary.yaml
    says '10x latency'
    exits 0 "$coalmine" prove canary.yaml
}
test_a_sweep_stops_a_slowdown_of_any_service_and_no_slow_service() {
    canary | stops --slowdown 4
    canary | latency=900ms,2s stops --slowdown 4
    canary | rps=0.5 stops --slowdown 4
    canary | latency=900ms,2s promotes --slowdown 1.2
    canary | rps=0.5 latency=20ms,1s promotes
    canary | latency=1ms,3ms promotes --slowdown 4
}
test_each_version_has_its_own_mean_within_one_bucket() {
    canary | rps=200 latency=11s,12s stops --slowdown 2.3
    canary | rps=200 latency=11s,12s promotes --slowdown 1.7
}
test_a_primary_without_traffic_costs_no_release() {
    annotated 'watch: 10m' | on_istio | promotes
    canary 's/25, 50]/50, 100]/' | on_istio | promotes
    annotated 'watch: 10m' | on_istio | stops --slowdown 4
}
test_gather_waits_for_the_requests_that_a_comparison_needs() {
    annotated 'judge.request-mean-duration: threshold gather=35' |
        sed '/request-success-rate.*min\|request-4xx-rate\|disaster/d; s/stepWeights.*/stepWeights: [50]/' |
        on_istio | rps=0.5 stops --slowdown 4
}
test_it_stays_relative_under_other_judges() {
    local judge
    for judge in 'threshold gather=100' 'consecutive k=2' 'threshold if-primary-fails=pass'; do
        annotated "judge.request-mean-duration: $judge" | promotes
        annotated "judge.request-mean-duration: $judge" | stops --slowdown 4
    done
}
test_a_slower_feature_gets_out_and_a_written_bound_stays_absolute() {
    annotated 'observe-only: request-mean-duration' | promotes --slowdown 4
    bounded 100 | latency=900ms,2s stops
    bounded 100 | promotes --slowdown 4
}
test_diff_compares_a_new_bound_with_twice_the_usual_mean() {
    canary >relative.yaml
    bounded 150 >wide.yaml
    bounded 110 >tight.yaml
    exits 0 "$coalmine" diff relative.yaml wide.yaml --runs 100 --latency 50ms,200ms # a mean of 60ms
    says 'request-mean-duration allows more than before'
    exits 0 "$coalmine" diff tight.yaml relative.yaml --runs 100
    says Worse
    exits 0 "$coalmine" diff relative.yaml tight.yaml --runs 100 --latency 50ms,200ms
    does_not_say 'allows more'
}

lives() { # EXPECTATION TIMELINE: with the real operator and slow pods
    cat >life.yaml <<END
life: v1
canary: {provider: kubernetes, analysis: {stepWeights: [50]}}
world: {replicas: 4, traffic: 50, startup: 40s}
timeline: [$2]
until: 70m
expect: $1
---
$(canary)
END
    exits 0 "$coalmine" swarm life.yaml
}
means() { echo "{at: 30s, metrics: {request-mean-duration: {versions: {v1: $1, v2: $2}}}}, {at: 5m, deploy: v2}"; }
test_the_operator_stops_a_slower_version() { lives "{promoted: v1, event: more than twice the primary's mean}" "$(means 20 80)"; }
test_the_operator_promotes_the_revert_of_a_quicker_version() {
    lives '{promoted: v2}' "$(means 80 20)"
    lives '{promoted: v1, phase: Succeeded}' "$(means 80 20), {at: 35m, deploy: v1}"
}
test_the_operator_promotes_the_fix_of_quick_errors() {
    lives '{promoted: v2, event: the primary fails or refuses too many requests}' \
        "{at: 20s, metrics: {request-success-rate: {versions: {v1: 10, v2: 100}}}}, $(means 20 80)"
}
run_cases
