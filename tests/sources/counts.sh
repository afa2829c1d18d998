#!/usr/bin/env bash
# The built-in metrics subtract counters: every provider's query, on a real Prometheus.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
{ command -v promtool && command -v prometheus; } >/dev/null || skip 'no prometheus'
unset http_proxy HTTP_PROXY
now=$(($(date +%s) - 60))
address=127.0.0.1:$("$root/tests/cluster/free_port")

# The counter of each provider, in the namespace NS, with the status CODE, for the new version.
declare -A counters=(
    [apisix]='apisix_http_status{route="NS_web-web-canary_main",code="CODE"'
    [appmesh]='envoy_cluster_upstream_rq{kubernetes_namespace="NS",kubernetes_pod_name="web-5d8f7c9b6d-x2k4p",envoy_response_code="CODE"'
    [contour]='envoy_cluster_upstream_rq{envoy_cluster_name="NS_web-canary_80",envoy_response_code="CODE"'
    [gloo]='envoy_cluster_upstream_rq{envoy_cluster_name="NS-web-canaryupstream-80_NS",envoy_response_code="CODE"'
    [istio]='istio_requests_total{reporter="destination",destination_workload_namespace="NS",destination_workload="web",response_code="CODE"'
    [kubernetes]='http_request_duration_seconds_count{kubernetes_namespace="NS",kubernetes_pod_name="web-5d8f7c9b6d-x2k4p",status="CODE"'
    [kuma]='envoy_cluster_upstream_rq{kuma_io_services=",web-canary_NS_svc_80,",envoy_response_code="CODE"'
    [linkerd]='response_total{namespace="NS",deployment="web",direction="inbound",tls="true",classification="CODE"'
    [nginx]='nginx_ingress_controller_requests{namespace="NS",ingress="web",canary="NS-web-canary-80",status="CODE"'
    [osm]='osm_request_total{destination_namespace="NS",destination_kind="Deployment",destination_name="web",response_code="CODE"'
    [skipper]='skipper_serve_route_duration_seconds_count{route="kube_NS__web_canary__example_com____web_canary",code="CODE"'
    [traefik]='traefik_service_request_duration_seconds_count{service="NS-web-canary-80@kubernetescrd",code="CODE"'
    [waypoint]='istio_requests_total{reporter="waypoint",destination_workload_namespace="NS",destination_workload="web",response_code="CODE"'
)
gateways=(apisix contour gloo nginx skipper traefik waypoint)

# samples PROVIDER CASE CODE VALUE...: one every 30 seconds, until 15 seconds before now. A window of 1m has the last two.
samples() {
    local series=${counters[$1]//NS/$1$2} code=$3 left=$(($# - 3)) value
    [ "$1" != linkerd ] || code=$([ "$code" = 200 ] && echo success || echo failure)
    for value in "${@:4}"; do
        echo "${series/CODE/$code},instance=\"$1$2\"} $value $((now + 15 - 30 * left--))"
    done
}
{
    for provider in "${!counters[@]}"; do
        samples "$provider" first 200 1000 1045 1090 && samples "$provider" first 500 10 10
        samples "$provider" dip 200 1000 1045 1090 && samples "$provider" dip 500 40 39 39
        samples "$provider" restart 200 1000 20 45 && samples "$provider" restart 500 40 0 5
        samples "$provider" dead 200 1000 1000 1000 && samples "$provider" dead 500 4
    done
    for provider in "${gateways[@]}"; do
        samples "$provider" lost 200 5000 5095 && samples "$provider" lost 500 900 905
    done
    samples istio few 200 1000 1020 1039 && samples istio few 500 1 1
    for edge in 100:0 500:50 +Inf:50; do
        echo "istio_request_duration_milliseconds_bucket{reporter=\"destination\",destination_workload_namespace=\"istioslow\",destination_workload=\"web\",le=\"${edge%:*}\"} ${edge#*:} $((now - 15))"
    done
} | sort -s -t '{' -k 1,1 >"$work/history"
echo '# EOF' >>"$work/history"
promtool tsdb create-blocks-from openmetrics "$work/history" "$work/data" >/dev/null || fail 'promtool has failed'
prometheus --config.file=/dev/null --storage.tsdb.path="$work/data" --web.listen-address="$address" 2>"$work/server.log" &
server=$!
trap 'kill "$server"; wait; rm -rf "$work"' EXIT
curl -fs --retry 60 --retry-delay 1 --retry-all-errors "$address/-/ready" >/dev/null || fail "$(cat "$work/server.log")"

value() { # PROVIDER CASE [METRIC [OPTION]...]
    local more='' bound='min: 99'
    [ "${3-}" != duration ] || bound='max: 500'
    case $1 in
    nginx | skipper) more='ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}' ;;
    apisix) more='routeRef: {apiVersion: apisix.apache.org/v2, kind: ApisixRoute, name: web}' ;;
    esac
    cat >canary.yaml <<Y
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: $1$2}
spec:
  provider: ${1/waypoint/istio}
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80, meshName: global}
  $more
  analysis:
    interval: 1m
    threshold: 5
    iterations: 5
    metrics: [{name: request-${3:-success-rate}, interval: 1m, thresholdRange: {$bound}}]
Y
    "$coalmine" metric --canary canary.yaml --prometheus "http://$address" --at "$(date -u -d "@$now" +%FT%TZ)" -o json "${@:4}" |
        jq -r '.value // .text'
}
all_give() { # CASE VALUE PROVIDER...
    local provider
    for provider in "${@:3}"; do equals "$provider $(value "$provider" "$1")" "$provider $2"; done
}

test_the_first_errors_of_a_series_count() { all_give first 90 "${!counters[@]}"; }
test_a_dip_between_two_replicas_counts_no_old_errors() { all_give dip 100 "${!counters[@]}"; }
test_a_restarted_counter_counts_from_zero() { all_give restart 90 "${!counters[@]}"; }
test_one_sample_of_errors_is_a_rate_of_zero() { all_give dead 0 "${!counters[@]}"; }
test_without_a_past_a_gateway_counts_from_its_first_sample() { all_give lost 95 "${gateways[@]}"; }

test_one_scrape_gives_a_latency() {
    equals "$(value istio slow duration)" 496
}

test_metric_says_that_one_bad_request_fails_no_check() {
    local more=(--canary canary.yaml --prometheus "http://$address" --at "$(date -u -d "@$now" +%FT%TZ)")
    equals "$(value istio few)" 97.5
    exits 1 "$coalmine" metric "${more[@]}"
    says 'warning  one of 40 requests has failed, and that alone fails no check'
    value istio first
    exits 1 "$coalmine" metric "${more[@]}"
    does_not_say 'fails no check'
}

test_metric_says_that_a_store_refuses_the_counts() {
    local port store
    port=$("$root/tests/cluster/free_port")
    "$root/tests/support/refusing_store.py" "$port" "$address" 422 last_over_time &
    store=$!
    curl -fs --retry 60 --retry-delay 1 --retry-all-errors "127.0.0.1:$port/-/ready" >/dev/null
    value istio first
    "$coalmine" metric --canary canary.yaml --prometheus "http://127.0.0.1:$port" --at "$(date -u -d "@$now" +%FT%TZ)" >"$out" || true
    kill "$store"
    says 'warning  the metric store refuses to subtract its counters'
}

test_without_the_deviation_rate_misses_the_first_errors() {
    equals "$(value istio first success-rate --comply counted-requests)" 100
}

run_cases
