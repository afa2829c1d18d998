#!/usr/bin/env bash
# Probes do not count once other requests suffice, with the series of real servers (tests/golden/init-servers).
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
recorded=$root/tests/golden/init-servers
now=$(($(date +%s) / 60 * 60))
otel='http_server_request_duration_seconds_count status=http_response_status_code missing-status=failed'
declare -A series=(
    [flask]=flask_http_request_duration_seconds_count
    [multiprocess]=flask_http_request_duration_seconds_count
    [fastapi]='http_requests_total duration=http_request_duration_seconds'
    [django]='django_http_responses_total_by_status_view_method_total duration=django_http_requests_latency_seconds_by_view_method unit=s'
    [express]='http_request_duration_seconds_count status=status_code'
    [spring]='http_server_requests_seconds_count percentile=mean'
    [grpc]='grpc_server_handled_total status=grpc_code codes=grpc duration=grpc_server_handling_seconds'
    [opentelemetry]=$otel [aiohttp]=$otel [starlette]=$otel)

# At each scrape, a series grows by its value in NAME.prom: 200 probes, and 100 other requests of which 2 fail.
server() { # NAME NAMESPACE [FACTOR [UNTIL]]: the other requests are multiplied by FACTOR, and stop at UNTIL
    awk -v now="$now" -v factor="${3-1}" -v until="${4-$((now + 60))}" '/^[a-z_]*(http|grpc)[a-z_]*[{]/ && !/_size_|_created/ {
        value = $NF; sub(/ [^ ]*$/, ""); is_probe = /[Hh]ealth|metrics"/; total = 0
        for (t = now - 7193; t < now + 60; t += 30)
            printf "%s %.9g %d\n", $0, (total += is_probe ? value : t < until ? value * factor : 0), t
    }' "$recorded/$1.prom" | sed -E "s/[a-z_]+=\"\",//g; s/\{/{namespace=\"$2\",pod=\"web-5d4f8b7c9-x2k4p\",/"
}
# The libraries that have no recording, and Flagger's own series. Users have 90 good requests and 10 bad ones a minute.
counter() { # SERIES PER_MINUTE
    awk -v series="$1" -v rate="$2" -v now="$now" 'BEGIN { for (s = 0; s <= 7230; s += 30) printf "%s %.9g %d\n", series, rate * s / 60, now - 7193 + s }'
}
application() { # NAME LABELS PROBE USERS
    counter "$1{$2,$3,status=\"200\"}" 900
    counter "$1{$2,$4,status=\"200\"}" 90
    counter "$1{$2,$4,status=\"500\"}" 10
}
pod='pod="web-5d4f8b7c9-x2k4p"'
{
    for name in "${!series[@]}"; do server "$name" "$name"; done
    server flask quiet 0.02
    server flask stopped 1 $((now - 300))
    application http_requests_total "namespace=\"gin\",$pod,handler=\"main.main.func1\"" 'url="/healthz"' 'url="/cart"'
    application http_requests_total "namespace=\"promhttp\",$pod" 'handler="readyz"' 'handler="cart"'
    application http_requests_total "namespace=\"rack\",$pod,endpoint=\"metrics\"" 'path="/health"' 'path="/cart"'
    application http_requests_total "namespace=\"records\",$pod" 'path="/health"' 'path="/health/records"'
    application http_requests_total "namespace=\"pathless\",$pod,endpoint=\"metrics\"" 'method="GET"' 'method="POST"'
    application http_request_duration_seconds_count 'kubernetes_namespace="podinfo",kubernetes_pod_name="web-5d4f8b7c9-x2k4p"' 'path="healthz"' 'path="root"'
    server caddy caddy
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"
fetch=(--prometheus "http://$address")
at=$(date -u -d "@$now" +%FT%TZ)

canary() { # NAMESPACE [SERIES [METRIC]]
    cat >canary.yaml <<END
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: $1, annotations: {${2+coalmine.dev/series: "'$2'"}}}, spec: {
  provider: kubernetes, service: {port: 80}, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web},
  analysis: {interval: 1m, threshold: 5, iterations: 3, metrics: [{name: request-success-rate, thresholdRange: {min: 50}}${3+, $3}]}}}
END
}
ask() { # FILTER [ARGUMENT]...
    "$coalmine" metric --canary canary.yaml "${fetch[@]}" --at "$at" -o json "${@:2}" | jq -r "$1"
}
percent() { ask '.value * 10 | round / 10' "$@"; }
audited_errors() { # in percent
    "$coalmine" audit canary.yaml "${fetch[@]}" --since 90m --until "$at" --runs 100 -o json | jq '.canaries[0].history | .failed / .requests * 1000 | round / 10'
}

test_each_recorded_framework_shows_the_errors_of_its_users() {
    for name in "${!series[@]}"; do
        canary "$name" "${series[$name]}"
        equals "$name $(percent)" "$name 98"
    done
}
test_audit_reads_the_same_requests() {
    for name in "${!series[@]}"; do
        canary "$name" "${series[$name]}"
        equals "$name $(audited_errors)" "$name 2"
    done
    canary quiet "${series[flask]}"
    equals "$(audited_errors)" 0
}
test_the_other_libraries_and_the_default_series_lose_their_probes_too() {
    for name in gin promhttp rack; do
        canary $name http_requests_total
        equals "$name $(percent)" "$name 90"
    done
    canary podinfo
    equals "$(percent)" 90
}
test_caddy_has_no_path_and_loses_only_its_scrapes() {
    canary caddy 'caddy_http_request_duration_seconds_count status=code'
    equals "$(ask '.query | test("handler!~")')" true
}
test_every_metric_of_the_series_leaves_them_out() {
    for metric in request-duration request-mean-duration request-4xx-rate; do
        canary flask "${series[flask]}" "{name: $metric, thresholdRange: {max: 50}}"
        equals "$metric $(ask '[.verdict, (.query | test("path!~"))] | join(" ")' $metric)" "$metric pass true"
    done
}
test_a_path_below_health_is_a_users() {
    canary records http_requests_total
    equals "$(percent)" 90
}
test_probes_count_while_other_requests_are_few_or_have_stopped() {
    for name in quiet stopped; do
        canary $name "${series[flask]}"
        equals "$name $(percent)" "$name 100"
    done
}
test_a_port_that_is_called_metrics_hides_no_request() {
    canary pathless http_requests_total
    equals "$(percent)" 99
}
test_a_canary_that_ignores_paths_keeps_its_own_list() {
    canary flask "${series[flask]} ignore.path=/metrics"
    equals "$(percent)" 99.3
    canary flask "${series[flask]} ignore.method=OPTIONS"
    equals "$(percent)" 98
}
test_flaggers_profile_counts_them() {
    canary podinfo
    equals "$(percent --profile flagger-1.44)" 99
}

run_cases
