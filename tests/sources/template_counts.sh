#!/usr/bin/env bash
# The count that follows from a MetricTemplate, on a real Prometheus, with the templates of Flagger's manual.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(($(date +%s) / 60 * 60))

counter() { # SERIES PER_MINUTE
    awk -v series="$1" -v rate="$2" -v now="$now" 'BEGIN { for (s = 0; s <= 600; s += 15) printf "%s %.9g %d\n", series, 1000 + rate * s / 60, now - 593 + s }'
}
# In a minute, the new version has 57 good requests and 3 bad ones. The old one has a hundred times as many.
requests() { # NAME LABELS GOOD BAD: VERSION in the labels becomes nothing, or -primary
    local version factor labels
    for version in '' -primary; do
        factor=1 labels=${2//VERSION/$version}
        [ -z "$version" ] || factor=100 labels=${labels//-primary-canary/-primary}
        counter "$1{$labels,$3}" $((57 * factor))
        counter "$1{$labels,$4}" $((3 * factor))
    done
}
buckets() { # NAME LABELS GOOD BAD
    for le in 0.25 0.5 +Inf; do requests "$1_bucket" "$2,le=\"$le\"" "$3" "$4"; done
}
istio='destination_workload_namespace="shop",destination_workload="webVERSION"'
pods='kubernetes_namespace="shop",kubernetes_pod_name="webVERSION-5d4f8b7c9-x2k4p"'
linkerd='namespace="shop",deployment="webVERSION",direction="inbound"'
job='namespace="shop",job="webVERSION-canary"'
{
    requests istio_requests_total "reporter=\"source\",$istio" 'response_code="200"' 'response_code="503"'
    requests istio_requests_total "reporter=\"destination\",$istio" 'response_code="200"' 'response_code="404"'
    buckets istio_request_duration_milliseconds "reporter=\"source\",$istio" 'response_code="200"' 'response_code="503"'
    buckets istio_request_duration_seconds "reporter=\"destination\",$istio" 'response_code="200"' 'response_code="503"'
    requests apisix_http_status 'route="shop_web-webVERSION-canary_method"' 'code="200"' 'code="404"'
    requests response_total "$linkerd" 'classification="success"' 'classification="failure"'
    buckets response_latency_ms "$linkerd" 'status_code="200"' 'status_code="500"'
    requests http_requests_total "$job" 'status="200"' 'status="500"'
    buckets http_request_duration_seconds "$job" 'status="200"' 'status="500"'
    buckets http_request_duration_seconds "$pods" 'status="200"' 'status="500"'
    buckets traefik_service_request_duration_seconds 'service="shop-webVERSION-canary-80@kubernetescrd"' 'code="200"' 'code="404"'
    requests grpc_server_handled_total "$pods" 'grpc_code="OK"' 'grpc_code="Internal"'
    requests grpc_server_started_total "$pods" 'grpc_method="Get"' 'grpc_method="Put"'
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"

files() { # QUERY [BOUNDS [WINDOW]]
    cat >canary.yaml <<END
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: shop}, spec: {provider: istio, service: {port: 80},
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, analysis: {interval: 1m, threshold: 5, stepWeights: [20, 50], metrics: [
    {name: own, templateRef: {name: own}, templateVariables: {direction: inbound}, thresholdRange: {${2-min: 0}}, interval: ${3-1m}}]}}}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: own, namespace: shop}
spec:
  provider: {type: prometheus, address: "http://$address"}
  query: |
    $1
END
}
flaggers() { # NAME
    sed -n "s|^$1 ||p" "$root/tests/sources/flagger_templates.txt" | grep .
}
ask() { # FILTER
    { "$coalmine" metric --canary canary.yaml --at "$(date -u -d "@$now" +%FT%TZ)" -o json || true; } | jq -r "$1"
}
counted=(upgrade-guide/latency apisix/not-found-percentage gatewayapi/latency gatewayapi/error-rate linkerd/success-rate
    linkerd/latency prometheus-operator/error-rate prometheus-operator/latency traefik/not-found-percentage metrics/my-metric
    metrics/not-found-percentage metrics/grpc-error-rate-percentage)

test_the_count_is_the_requests_of_the_new_version() {
    for name in "${counted[@]}"; do
        files "$(flaggers "$name")"
        equals "$name $(ask .requests)" "$name 60"
        files "$(flaggers "$name")" 'min: 0' 5m
        equals "$name $(ask .requests)" "$name 300"
    done
}
test_the_query_of_the_value_is_not_changed() {
    files "$(flaggers gatewayapi/error-rate)"
    equals "$(ask .query)" "$(flaggers gatewayapi/error-rate | sed 's/{{ namespace }}/shop/g; s/{{ target }}/web/g; s/{{ interval }}/1m/g')"
    equals "$(ask '.value | round')" 5
}
test_a_template_with_a_fixed_window_has_no_count_and_check_says_so() {
    files "$(flaggers nginx/latency)" 'max: 1'
    equals "$(ask '"\(.verdict) \(.requests)"')" 'pass null'
    exits 0 "$coalmine" check canary.yaml
    says 'MetricTemplate own has no count, because its window is not {{ interval }}'
    exits 0 "$coalmine" explain canary.yaml
    says 'own has no count of requests, because its window is not {{ interval }}'
}
test_the_other_templates_have_no_count() {
    files "$(flaggers skipper/latency)"
    exits 0 "$coalmine" check canary.yaml
    says CM319
    for name in gloo/not-found-percentage kubernetes-blue-green/not-found-percentage; do
        files "$(flaggers "$name")"
        exits 1 "$coalmine" check canary.yaml # a comma is missing
        says CM403
    done
    equals "$(grep -vc '^#' "$root/tests/sources/flagger_templates.txt")" $((${#counted[@]} + 4))
}
test_one_error_among_few_requests_is_forgiven() {
    files "$(flaggers gatewayapi/error-rate)" 'max: 1' 20s
    equals "$(ask .requests)" null # a rate() needs two samples
    files "$(flaggers gatewayapi/error-rate)" 'max: 1' 30s
    equals "$(ask '.warnings[]')" 'one of 30 requests has failed, and that alone fails no check'
    files "$(flaggers gatewayapi/error-rate)" 'max: 1'
    equals "$(ask '"\(.verdict) \(.warnings)"')" 'fail null'
}
test_a_rate_of_good_and_bad_requests_counts_both() {
    local of='sum(rate(http_requests_total{job="{{ target }}-canary", status%s}[{{ interval }}]))' good bad
    # shellcheck disable=SC2059 # the format is above
    good=$(printf "$of" '!~"5.."') bad=$(printf "$of" '=~"5.."')
    files "100 * $good / ($good + $bad)"
    equals "$(ask '"\(.value | round) \(.requests)"')" '95 60'
}

run_cases
