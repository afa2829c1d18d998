#!/usr/bin/env bash
# Snippets that people paste from Flagger's documentation get a hint that makes them work.
# shellcheck disable=SC2016 # the hints have backticks
. "$(dirname "$0")/../support/cases.sh"

head_of_canary() {
    cat <<'Y'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
Y
}

test_a_fragment_is_told_where_it_goes() {
    echo '  analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50]}' >part.yaml
    exits 0 "$coalmine" check --fail-on info part.yaml
    says 'only a part of a Canary, and was skipped; put it under `spec` of a whole Canary'
    for verb in simulate test explain sweep; do
        exits 3 "$coalmine" "$verb" part.yaml
        says 'put it under `spec` of a whole Canary'
        does_not_say maxRollouts
    done
    head_of_canary | cat - part.yaml >canary.yaml
    exits 0 "$coalmine" simulate canary.yaml
}

test_a_list_of_metrics_goes_under_the_analysis() {
    echo 'metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]' >part.yaml
    exits 0 "$coalmine" check - <part.yaml
    says 'under `spec.analysis`'
    exits 3 "$coalmine" simulate part.yaml
    says 'under `spec.analysis`'
}

test_values_of_a_chart_are_no_fragment() {
    echo '{replicaCount: 2, service: {port: 80}, metrics: {enabled: true}}' >values.yaml
    exits 0 "$coalmine" check values.yaml
    does_not_say hint
}

test_the_fields_of_promotion_move_up() {
    { head_of_canary && echo '  analysis: {interval: 1m, threshold: 2, promotion: {maxWeight: 50, stepWeight: 20}}'; } >canary.yaml
    exits 1 "$coalmine" check canary.yaml
    says "hint: remove 'promotion', and put maxWeight, stepWeight directly under 'analysis'"
    sed 's/promotion: {//; s/}}/}/' canary.yaml >moved.yaml
    exits 0 "$coalmine" check moved.yaml
}

run_cases
