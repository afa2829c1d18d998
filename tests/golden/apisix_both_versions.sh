#!/usr/bin/env bash
# APISIX counts both versions of a route together, so the weight dilutes the errors of a new version.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

canary() { # WEIGHTS
    cat >canary.yaml <<YAML
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop}
spec:
  provider: apisix
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  routeRef: {apiVersion: apisix.apache.org/v2, kind: ApisixRoute, name: web}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [$1]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
YAML
}

test_small_steps_hide_few_errors() { # 5% of 15% are 0.75%
    canary '5, 10, 15'
    exits 0 "$coalmine" test canary.yaml
    says 'stops 50% errors; misses 5% errors'
}
test_a_large_step_shows_them() { # 5% of 50% are 2.5%
    canary '10, 50'
    exits 0 "$coalmine" simulate canary.yaml --errors 5%
    says 'request-success-rate 97.50% < min 99%'
}
test_a_series_of_the_application_shows_them() {
    canary '5, 10, 15'
    sed -i 's|namespace: shop|&, annotations: {coalmine.dev/series: http_requests_total status=code}|' canary.yaml
    exits 0 "$coalmine" simulate canary.yaml --errors 5%
    says 'request-success-rate 95.00% < min 99%'
}
test_a_scenario_needs_no_model() {
    canary '10, 50'
    printf 'canary: {from: canary.yaml}\nexpect: {phase: Succeeded}\n' >good.yaml
    exits 0 "$coalmine" test good.yaml
}
test_a_metricseries_need_not_list_the_series_of_the_gateway() {
    canary '10, 50'
    cat >series.yaml <<YAML
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: web, namespace: shop}
spec: {requests: 50, series: []}
YAML
    exits 0 "$coalmine" test --require-expect canary.yaml series.yaml
    says 'promotes a healthy release; stops 50% errors and 5% errors'
    exits 0 "$coalmine" test canary.yaml
    does_not_say 'series and labels exist'
}
run_cases
