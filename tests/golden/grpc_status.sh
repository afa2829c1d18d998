#!/usr/bin/env bash
# A failed gRPC call has the HTTP status 200. `check` reports a rate that knows no other status, and `test` lets errors through.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

canary() { # SERVICE ANNOTATIONS METRIC
    echo "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: shop, annotations: {$2}},
      spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80, $1},
        analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50], metrics: [{interval: 2m, thresholdRange: {min: 99}, $3}]}}}" >canary.yaml
}
named() { canary "$1" "coalmine.dev/series: $2" 'name: request-success-rate'; } # SERVICE WORDS
written() { # SERIES MATCHER
    local pods='namespace="shop", pod=~"{{ pods }}"'
    canary 'portName: grpc' '' "name: ok, query: '100 * (sum(rate($1{$pods, $2}[2m])) or vector(0)) / sum(rate($1{$pods}[2m]))'"
}
is_blind() {
    exits 1 "$coalmine" check --fail-on warning canary.yaml
    says CM313
    exits 1 "$coalmine" test --require-expect canary.yaml
    does_not_say 'stops 50% errors'
}
sees() {
    exits 0 "$coalmine" check canary.yaml
    does_not_say CM313
    exits 0 "$coalmine" test --require-expect canary.yaml
    says 'stops 50% errors'
}

test_a_named_series_with_http_statuses_is_blind() {
    for service in 'portName: grpc' 'portName: grpc-api' 'appProtocol: grpc'; do
        named "$service" http_requests_total
        is_blind
    done
    named 'portName: grpc, appProtocol: http' http_requests_total
    sees
}
test_the_status_of_grpc_and_a_sidecar_see_failed_calls() {
    for words in 'grpc_server_handled_total status=grpc_code codes=grpc' 'calls_total good=ok' istio; do
        named 'portName: grpc' "$words"
        sees
    done
}
test_a_query_is_read_in_the_same_way() {
    written http_requests_total 'code!~"5.."'
    is_blind
    written grpc_server_handled_total 'grpc_code="OK"'
    sees
}

declared() { # PROVIDER [MORE_ANALYSIS]; SERVICE, ANNOTATIONS and METRIC change it
    canary "${SERVICE-appProtocol: grpc}" "${ANNOTATIONS-}" 'name: request-success-rate'
    sed -i "s/provider: istio/provider: $1/; s|threshold: 3,|& ${2:+$2,}|; s|metrics: \[|&${METRIC:+$METRIC, }|" canary.yaml
}
is_held() { exits 0 "$coalmine" check canary.yaml; says 'starts no release [CM313]'; }
starts() { exits 0 "$coalmine" check canary.yaml; does_not_say 'starts no release'; }
hook() { echo "webhooks: [{name: calls, type: $1, url: 'http://loadtester.shop/', metadata: {$2}}]"; }

test_a_declared_service_without_another_check_starts_no_release() {
    for provider in contour traefik; do declared $provider; is_held; done
    SERVICE='gatewayRefs: [{name: public}]' ANNOTATIONS='coalmine.dev/route-kind: GRPCRoute' declared gatewayapi:v1; is_held
    ANNOTATIONS='coalmine.dev/series: http_requests_total' declared istio; is_held
    METRIC='{name: request-duration, thresholdRange: {max: 500}}' declared contour; is_held
    declared contour "$(hook rollout 'cmd: ghz')"; is_held
    declared contour "$(hook post-rollout 'type: bash, cmd: grpcurl')"; is_held
}
test_any_other_check_lets_releases_start() {
    for provider in istio linkerd; do declared $provider; starts; done
    for type in rollout pre-rollout; do declared contour "$(hook $type 'type: bash, cmd: grpcurl')"; starts; says CM313; done
    METRIC='{name: errors, templateRef: {name: errors}, thresholdRange: {max: 1}}' declared contour; starts; says CM313
    SERVICE='portName: grpc' declared contour; starts; says CM313
}
test_the_simulator_holds_the_release_unless_it_complies() {
    declared contour
    echo '{canary: canary.yaml, metrics: {request-success-rate: 100}, timeline: [{at: 0s, deploy: v2}], until: 30m}' >release.yaml
    exits 0 "$coalmine" simulate release.yaml
    says 'No release of web.shop starts'
    exits 0 "$coalmine" simulate release.yaml --comply counted-requests
    does_not_say 'No release of'
    says promoted
}
test_check_follows_the_profile() {
    declared contour
    exits 0 "$coalmine" check --profile flagger-1.44 canary.yaml
    says CM313
    does_not_say 'starts no release'
}
test_an_application_can_say_that_its_series_sees_failed_calls() {
    local route='gatewayRefs: [{name: public}], appProtocol: grpc'
    SERVICE=$route declared gatewayapi:v1; is_held
    SERVICE=$route ANNOTATIONS='coalmine.dev/series: "http_request_duration_seconds_count good=2*,3*,4*"' declared gatewayapi:v1; starts
}
test_a_quick_revert_starts() {
    ANNOTATIONS='coalmine.dev/quick-revert: 1h' declared contour
    echo '{canary: canary.yaml, until: 30m, expect: {states: [{at: 9m, promoted: v2}, {at: 11m30s, phase: Waiting}], phase: Succeeded, promoted: v1},
      timeline: [{at: 0s, deploy: v2}, {at: 2m, command: promote}, {at: 10m, deploy: v3}, {at: 12m, deploy: v1}]}' >revert
    exits 0 "$coalmine" test revert
}

run_cases
