#!/usr/bin/env bash
# Unanswered requests are errors only if the canary has clearly more than the primary, in the series of each proxy on a real Prometheus.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=1700000040

side() { # NAMESPACE SIDE ANSWERED UNANSWERED
    local workload=web upstream=$1-web-canary-80 code status count
    [ "$2" = canary ] || workload=web-primary upstream=
    for code in 200:200:"$3" 0:499:"$4"; do
        IFS=: read -r status code count <<<"$code"
        echo "istio_requests_total{reporter=\"destination\",destination_workload_namespace=\"$1\",destination_workload=\"$workload\",response_code=\"$status\"} $count"
        echo "nginx_ingress_controller_requests{namespace=\"$1\",ingress=\"web\",service=\"web\",canary=\"$upstream\",status=\"$code\"} $count"
        echo "traefik_service_request_duration_seconds_count{service=\"$1-web-$2-80@kubernetescrd\",code=\"$code\"} $count"
        echo "skipper_serve_route_duration_seconds_count{route=\"kube_$1__web_canary__a_test_____web_$2\",code=\"$code\"} $count"
    done
}
{
    { # Requests in each minute.
        side hangs canary 70 30 && side hangs primary 900 0
        side cancels canary 97 3 && side cancels primary 873 27
        side many canary 70 30 && side many primary 630 270
        side alone canary 70 30
        side loaded canary 960 40
        side grpc canary 70 30 | grep ^istio | sed 's/code="0"/&,grpc_response_status="2"/' && side grpc primary 900 0
    } | awk -v now=$now '{ for (n = 0; n <= 40; n++) printf "%s %g %d\n", $1, n * $2 / 4, now - 600 + 15 * n }'
    echo '# EOF'
} >"$work/samples"
serve_past "$work/samples"

canary() { # NAMESPACE PROVIDER [SERIES]; MIN changes it
    echo "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: $1, annotations: {${3:+coalmine.dev/series: $3}}},
      spec: {provider: $2, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80},
        ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 50],
          metrics: [{name: request-success-rate, interval: 2m, thresholdRange: {min: ${MIN:-99}}}]}}}" >canary.yaml
}
metric() { "$coalmine" metric --canary canary.yaml --prometheus "http://$address" --at "$(date -u -d "@$now" +%FT%TZ)" "$@"; }
value() { metric -o json "$@" | jq '.value | round' || true; }
values() { # NAMESPACE [OPTION]...: the built-in metrics, and then the named series
    local provider
    for provider in istio nginx traefik skipper; do canary "$1" $provider && value "${@:2}"; done
    for provider in istio nginx traefik; do canary "$1" $provider $provider && value "${@:2}"; done
}
reads() { equals "$(values "${@:2}" | xargs)" "$1"; } # VALUES NAMESPACE [OPTION]...

test_a_version_that_hangs_fails() {
    reads '70 70 70 70 70 70 70' hangs
    exits 1 metric
    says 'include 60 unanswered requests'
    does_not_say warning
}
test_they_count_against_the_bound_of_the_metric() {
    MIN=69 canary hangs traefik; exits 0 metric
    MIN=71 canary hangs traefik; exits 1 metric
}
test_cancels_in_both_versions_pass() {
    reads '100 100 100 100 100 100 100' cancels
    reads '100 100 100 100 100 100 100' many
    exits 0 metric
    says '30% of the requests have code="499"'
}
test_without_the_primary_only_two_series_fail_a_large_share() {
    reads '100 100 100 100 70 70 100' alone
    reads '100 100 100 100 100 100 100' loaded
}
test_a_failed_grpc_call_without_an_answer_counts_once() {
    canary grpc istio; equals "$(value)" 70
    MIN=60 canary grpc istio istio; exits 0 metric
}
test_comply_restores_the_plain_queries() {
    reads '100 100 100 100 70 70 100' hangs --comply counted-requests
    reads '100 100 100 100 97 97 100' cancels --comply counted-requests
}

run_cases
