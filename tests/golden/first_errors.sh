#!/usr/bin/env bash
# Random releases lose the first errors that rate() never sees, and each command says when that matters.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/quiet_service.sh
. "$root/tests/support/quiet_service.sh"

loss='rate() misses the first error of each pod, route, caller and status.'
remedy='By default, the built-in request-success-rate misses none.'
rates=--comply=counted-requests # the built-in metrics then use rate()
workload='destination_workload_namespace="{{ namespace }}",destination_workload="{{ target }}"'

holds() { jq -e "$1" "$out" >/dev/null || fail "not true: $1"$'\n'"$(cat "$out")"; }
unwrapped() { sed 's/^# //' "$out" | tr -s ' \n' ' '; }
tells() { [[ $(unwrapped) == *"$1"* ]] || fail "expected '$1' in: $(cat "$out")"; }
tells_before() { # TEXT LATER-TEXT
    [[ $(unwrapped) == *"$1"*"$2"* ]] || fail "expected '$1' before '$2' in: $(cat "$out")"
}
sweep() { exits 0 "$coalmine" sweep web.yaml --runs 2000 "$rates" "$@"; }

# ---- which metrics lose ----

# A separate Monte Carlo of Prometheus's rate() stops 27% of these releases if each of the six pods
# makes its series with its first request, and 79% if the series exist before.
stops() { # LOW HIGH SETTING...
    service pods=6 interval=1m threshold=4 "${@:3}"
    sed -i '/provider: appmesh/,$s/service: {/&meshName: mesh, /
        /provider: nginx/a\  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}
        /provider: gatewayapi/,$s/service: {/&gatewayRefs: [{name: gateway}], /' web.yaml
    sweep --rps 3 --errors 2% --scrape-interval 15s -o json
    holds ".cells[0].rollback.p | . > $1 and . < $2"
}
loses() { stops 0.22 0.32 "$@"; }
keeps() { stops 0.74 0.84 "$@"; }

test_the_success_rate_of_a_sidecar_or_the_application_loses() {
    for provider in istio linkerd kuma osm appmesh gatewayapi:v1; do loses provider=$provider; done
}
test_the_success_rate_of_a_gateway_keeps_its_errors() {
    for provider in nginx contour gloo traefik; do keeps provider=$provider; done
}
test_a_rate_over_the_status_of_the_pods_loses() {
    loses query="$own_errors"
    loses query="$(error_share http_requests_total "$own_pods" status increase)"
    loses query="$(error_share envoy_cluster_upstream_rq "$own_pods" envoy_response_code)"
    loses query="$(error_share istio_requests_total "reporter=\"destination\",$workload" response_code)"
}
test_callers_gateways_and_recording_rules_keep_their_errors() {
    keeps query="$(error_share istio_requests_total "reporter=\"source\",$workload" response_code)"
    keeps query="$(error_share traefik_service_requests_total 'service=~"{{ namespace }}-{{ target }}-canary-.*"' code)"
    keeps query="$(error_share traefik_service_requests_total 'pod=~"traefik-.*",service=~"{{ namespace }}-{{ target }}-canary-.*"' code)"
    keeps query="$(error_share envoy_cluster_upstream_rq 'pod=~"envoy-.*",envoy_cluster_name=~"{{ namespace }}_{{ target }}-canary_.*"' envoy_response_code)"
    keeps query="$(error_share workload:istio_requests_total "$workload" response_code)"
    keeps query="$(error_share workload:istio_requests_total "reporter=\"destination\",$workload" response_code)"
    keeps query="$(error_share pod:http_requests_total "$own_pods" status)"
}
test_a_counter_of_errors_begins_at_zero() {
    keeps query="sum(rate(http_errors_total{$own_pods}[1m])) / sum(rate(http_requests_total{$own_pods}[1m])) * 100"
}
test_a_native_histogram_loses_and_a_classic_counter_does_not() {
    loses notes='series: http_request_duration_seconds histogram=native'
    stops 0.74 1 notes='series: http_request_duration_seconds_count'
}
# A release has about 20 errors. Nearly each is the first of its pod, so few samples show one.
test_the_samples_of_mann_whitney_lose() {
    service pods=100 interval=2m threshold=1 notes='judge.request-success-rate: mann-whitney bounds=ignore'
    sweep --rps 2 --errors 5% -o json
    holds '.cells[0].rollback.p < 0.1'
    sweep --rps 2 --errors 5% -o json --scrape-interval 0
    holds '.cells[0].rollback.p > 0.9'
}
test_the_pods_may_come_from_the_autoscaler() {
    service pods=1 interval=1m threshold=4
    sed -i '/replicas:/d; s/^  service:/  autoscalerRef: {apiVersion: autoscaling\/v2, kind: HorizontalPodAutoscaler, name: web}\n&/' web.yaml
    echo '---
{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web, namespace: shop},
  spec: {minReplicas: 6, maxReplicas: 20, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}' >>web.yaml
    sweep --rps 3 --errors 2% -o json
    holds '.cells[0].rollback.p | . > 0.22 and . < 0.32'
}
test_a_busy_row_keeps_its_exact_figures() {
    service
    sweep --rps 500 --errors 0.5%,2% -o json --scrape-interval 0
    jq .cells "$out" >exact
    sweep --rps 500,2 --errors 0.5%,2% -o json
    jq '.cells[:2]' "$out" | diff exact -
    holds '[.cells[].rollback.exact != null] == [true, true, false, false]'
}
test_a_window_too_long_for_scrapes_stays_exact() {
    service interval=1h
    sed -i 's/interval: 1m, thresholdRange: {min: 99}/interval: 1000h, thresholdRange: {min: 100}/' web.yaml
    sweep --rps 0.01 --errors 1% -o json --scrape-interval 0
    jq .cells "$out" >exact
    sweep --rps 0.01 --errors 1% -o json
    jq .cells "$out" | diff exact -
}

# ---- the sentence ----

test_sweep_says_it_above_the_table_in_json_and_in_the_report() {
    service threshold=4
    sweep --rps 6,500 --errors 0.1%,3% --db s.db
    tells_before "$loss With 10 such series in each pod, the Canary catches" 'of releases with 3% errors at 6 req/s, not'
    tells_before "$remedy" 'rolled back (95% CI)'
    sqlite3 s.db 'SELECT caveat FROM sweeps' | grep -F "$remedy"
    # A separate Monte Carlo, in which no promotion waits for a scrape, stops 18% with ten routes.
    mapfile -t plain < <(without_waits)
    sweep --rps 6,500 --errors 0.1%,3% -o json "${plain[@]}"
    holds '[.cells[] | has("firstErrors")] == [false, true, false, false]'
    holds '.cells[1] | .firstErrors.caught == .rollback.p and (.firstErrors.caughtWithThoseSeries | . > 0.13 and . < 0.23)'
    mv "$out" whole
    for i in 0 1 2; do "$coalmine" sweep web.yaml --runs 2000 "$rates" --rps 6,500 --errors 0.1%,3% -o json "${plain[@]}" --shard $i/3 >$i.json; done
    "$coalmine" sweep --merge ./?.json | cmp whole -
}
test_the_series_are_those_of_each_pod_if_the_files_tell_the_pods() {
    service notes='replicas: "6"'
    sed -i '1,/^---/d' web.yaml
    sweep --rps 5 --errors 5%
    tells 'With 10 such series in each pod,'
    sed -i 's|coalmine.dev/replicas: "6"||' web.yaml
    sweep --rps 2 --errors 5%
    tells 'With 10 such series in all,'
}
test_a_canary_that_has_lost_most_is_told_what_it_could_catch() {
    service pods=30
    sweep --rps 2 --errors 5%
    tells_before 'So the Canary catches' '; without that loss, it would catch'
}
test_the_default_stops_more_and_ends_the_sentence() {
    for provider in istio linkerd; do
        service provider=$provider pods=10
        sweep --rps 2 --errors 5% -o json
        holds '.cells[0] | .rollback.p < 0.5 and has("firstErrors")'
        rates=--profile=default sweep --rps 2 --errors 5% -o json
        holds '.cells[0] | .rollback.p > 0.9 and (has("firstErrors") | not)'
    done
}
test_the_remedy_fits_the_metric_and_the_profile() {
    service query="$own_errors"
    sweep --rps 3 --errors 5%
    tells "$remedy"
    service interval=1m notes='judge.request-success-rate: anytime bounds=ignore'
    rates=--profile=default sweep --rps 3 --errors 5%
    tells 'misses none without mann-whitney and bounds=ignore'
    service notes='series: http_request_duration_seconds histogram=native'
    rates=--profile=default sweep --rps 3 --errors 5%
    tells 'A classic counter in place of the native histogram misses none.'
    service
    sweep --rps 3 --errors 5% --profile flagger-1.44
    tells 'A query that subtracts counters misses none.'
    does_not_say coalmine.dev/series
}
test_a_template_with_a_count_stops_more_and_still_loses_first_errors() {
    service pods=4 interval=1m threshold=5 query="$own_errors"
    sweep --rps 0.5 --errors 5% -o json
    holds '.cells[0].rollback.p < 0.1'
    rates=--profile=default sweep --rps 0.5 --errors 5% -o json
    holds '.cells[0] | .rollback.p > 0.5 and .rollback.p < 0.85 and .firstErrors.caughtWithoutLoss > 0.95'
}
test_it_is_left_out_where_no_figure_moves() {
    is_silent() {
        sweep "$@"
        does_not_say 'rate()'
    }
    service
    is_silent --rps 200 --errors 0.1%,5%
    is_silent --rps 3 --errors 0.1%
    is_silent --rps 3 --errors 5% --scrape-interval 0
    service provider=contour
    is_silent --rps 3 --errors 5%
    service load=20
    is_silent --rps 3 --errors 5%
}
test_tune_says_it_in_a_comment_and_keeps_its_advice() {
    service provider=linkerd pods=3
    exits 0 "$coalmine" tune web.yaml "$rates" --rps 3 --runs 2000 --set analysis.stepWeight=5,10
    tells_before "$loss" 'Objective:'
    exits 1 grep -v '^#' <(grep 'rate()\|misses none' "$out")
    exits 0 "$coalmine" tune web.yaml "$rates" --rps 3 --runs 2000 --set analysis.stepWeight=5,10 -o json
    holds '.found and .firstErrors.caught == .settings[0].caught and .firstErrors.caughtWithThoseSeries < 0.9'
}
test_mutate_says_it_and_still_passes() {
    service interval=1m
    exits 0 "$coalmine" mutate web.yaml "$rates" --rps 10 --runs 500
    tells_before "$remedy" 'rolled back failed requests'
    exits 0 "$coalmine" mutate web.yaml "$rates" --rps 10 --runs 500 -o json
    holds '.firstErrors.errorRate == 0.02'
    exits 0 "$coalmine" mutate web.yaml "$rates" --rps 500 --runs 500 -o json
    holds 'has("firstErrors") | not'
}
test_audit_says_it_and_keeps_its_mark() {
    service interval=1m threshold=5
    set -- web.yaml "$rates" --since 2d --runs 1000 --max-false-rollbacks 10%
    exits 0 "$coalmine" audit "$@" --rps 5
    says '✓ shop/web'
    tells "$remedy"
    exits 0 "$coalmine" audit "$@" --rps 5 -o json
    holds '.canaries[0] | .fine and .advice == null and .firstErrors.caught == .caught'
    exits 0 "$coalmine" audit "$@" --rps 500 -o json
    holds '.canaries[0] | has("firstErrors") | not'
}
test_diff_says_it_beside_the_verdict_if_the_rate_is_known() {
    service threshold=4
    mv web.yaml old.yaml
    service
    exits 0 "$coalmine" diff old.yaml web.yaml "$rates" --runs 1000 --rps 3
    tells_before "$remedy" '<details>'
    exits 0 "$coalmine" diff old.yaml web.yaml "$rates" --runs 1000 --rps 3 -o text
    tells "$remedy"
    exits 0 "$coalmine" diff old.yaml web.yaml "$rates" --runs 1000 --rps 3 -o json
    holds '.firstErrors.caught == .b.sweep.cells[1].rollback.p and .verdicts.worse == 0'
    exits 0 "$coalmine" diff old.yaml web.yaml "$rates" --runs 1000
    tells_before '<details>' "$remedy"
    service threshold=4 notes='series: istio'
    exits 0 "$coalmine" diff old.yaml web.yaml "$rates" --runs 1000 --rps 3
    does_not_say 'rate()'
}

# ---- the other commands that draw releases ----

# Most errors of 30 pods are first ones. A separate Monte Carlo promotes 41% of these releases.
test_test_and_simulate_lose_them_unless_the_scrape_interval_is_0() {
    service pods=30 interval=1m
    exits 0 "$coalmine" test web.yaml --rps 3 "$rates"
    grep -E 'chance decides: (3[6-9]|4[0-5]). of 1000 releases with 5% errors are promoted' "$out"
    exits 0 "$coalmine" test web.yaml --rps 3 "$rates" --scrape-interval 0
    says 'stops 50% errors, 5% errors'
    does_not_say 'chance decides'
    exits 0 "$coalmine" simulate web.yaml "$rates" --rps 3 --errors 5%
    says 'chance decides'
    exits 0 "$coalmine" simulate web.yaml "$rates" --rps 3 --errors 5% --scrape-interval 0
    says Failed
    does_not_say 'chance decides'
}
test_a_scrape_interval_of_0_lets_a_quiet_template_pass_test() {
    service pods=4 query="$own_errors"
    echo '{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: web, namespace: shop},
  spec: {requests: 0.3, errors: 0.1%, series: [{name: http_requests_total, labels: {namespace: [], pod: [], status: []}}]}}' >series.yaml
    exits 1 "$coalmine" test web.yaml series.yaml "$rates"
    says 'of 1000 healthy releases'
    exits 0 "$coalmine" test web.yaml series.yaml "$rates" --scrape-interval 0
}
test_the_dashboard_loses_them_too() {
    local url key
    service pods=30 interval=1m query="${own_errors//'{{ interval }}'/1m}" # a fixed window has no count
    "$coalmine" ui --play --port 0 >url &
    server=$!
    trap 'kill "$server"' EXIT
    while [ ! -s url ] && kill -0 "$server"; do sleep 0.1; done
    url=$(sed 's|/#key=.*||' url) key=$(sed 's|.*#key=||' url)
    jq -Rs '{yaml: ., requests: 3, errors: 0.05}' web.yaml >question
    exits 0 curl -fsS --noproxy '*' -H "Coalmine-Key: $key" -H 'Content-Type: application/json' --data-binary @question "$url/api/v1/play"
    holds '.chances.missedFault.p | . > 0.36 and . < 0.46'
}

run_cases
