#!/usr/bin/env bash
# Each statistical test under each strategy: a healthy version is promoted, and one that breaks at the last step is not.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

judges=(
    'threshold'
    'threshold min-samples=100'
    'threshold gather=100'
    'threshold disaster=50'
    'threshold if-primary-fails=pass'
    'threshold gather=100 if-primary-fails=pass'
    'consecutive k=2'
    'consecutive k=8 min-samples=100'
    'k-of-n k=3 n=5'
    'k-of-n k=3 n=5 min-samples=100'
    'anytime'
    'anytime bounds=ignore'
    'anytime bounds=ignore min-samples=100'
    'mann-whitney'
    'mann-whitney bounds=ignore'
)
# NAME | PROVIDER | ANNOTATIONS | ANALYSIS | WHEN THE LAST STEP BEGINS
strategies=(
    'steps|istio||stepWeight: 10, maxWeight: 50|weight: 50'
    'step-of-100|istio||stepWeights: [20, 50, 100]|weight: 100'
    'long-step|istio|coalmine.dev/step-lengths: 50=3m|stepWeights: [20, 50]|weight: 50'
    'bake-time|istio|coalmine.dev/watch: 3m|stepWeights: [20, 50]|weight: 100'
    'mirror|istio||stepWeights: [20, 50], mirror: true|at: 3m'
    'blue-green|istio||iterations: 3|weight: 100'
    'without-routes|kubernetes||iterations: 3|at: 4m'
    'a-b|istio||iterations: 4, match: [{headers: {x-canary: {exact: "yes"}}}]|at: 4m'
    'replicas|kubernetes|coalmine.dev/weight-by: pods|stepWeights: [20, 30, 50]|weight: 50'
    'in-place|kubernetes|coalmine.dev/in-place: "true"|stepWeights: [20, 30, 50]|weight: 50'
)

scenario() { # JUDGE STRATEGY OLD_ERRORS NEW_VERSION EXPECT
    local provider annotations analysis
    IFS='|' read -r _ provider annotations analysis _ <<<"$2"
    cat <<END
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: web, namespace: shop, annotations: {coalmine.dev/judge.request-success-rate: $1, $annotations}}
  spec:
    provider: $provider
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
    service: {port: 80}
    analysis: {interval: 1m, threshold: 2, $analysis, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}
world: {replicas: 10}
timeline: [{at: 0s, deploy: v2}]
model: {requests: 100, load: 10, versions: {default: {errors: $3}, v2: {errors: $3, $4}}}
expect: $5
END
}

cross() { # OLD_ERRORS JUDGE...
    local judge strategy name
    for judge in "${@:2}"; do
        for strategy in "${strategies[@]}"; do
            name=${judge//[ =]/-}.${strategy%%|*}
            scenario "$judge" "$strategy" "$1" "onset: {${strategy##*|}, errors: 100%}" \
                '{phase: Failed, never: {phase: Promoting}}' >"$name.broken.yaml"
            # Out of bounds and without a primary to compare with, if-primary-fails=pass has no verdict.
            [[ $1 != 0.05% && $judge == *if-primary* && $strategy == *'weight: 100' ]] ||
                scenario "$judge" "$strategy" "$1" '' '{phase: Succeeded, never: {phase: Failed}}' >"$name.healthy.yaml"
        done
    done
    exits 0 "$coalmine" test .
}

test_only_the_healthy_version_is_promoted() {
    cross 0.05% "${judges[@]}"
    says "$((2 * ${#judges[@]} * ${#strategies[@]})) scenarios"
}

test_a_primary_out_of_bounds_excuses_no_outage() {
    cross 1.5% 'threshold if-primary-fails=pass' 'threshold gather=100 if-primary-fails=pass' \
        'anytime bounds=ignore' 'mann-whitney bounds=ignore'
}

run_cases
