#!/usr/bin/env bash
# What a scenario takes from outside, and the line that a failure prints to state another value.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

canary() { # [METRIC] [WEBHOOK], with $interval
    cat >c.yaml <<EOF
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: books, namespace: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: books}
  service: {port: 80}
  analysis:
    interval: ${interval:-1m}
    threshold: 3
    stepWeights: [10, 20, 30, 40, 50]
    metrics: [${1:-"{name: request-success-rate, interval: 1m, thresholdRange: {min: 99\}\}"}]
    webhooks: [${2-}]
EOF
}
series() { # SERIES
    printf '%s\n' 'apiVersion: coalmine.dev/v1alpha1' 'kind: MetricSeries' 'metadata: {name: books}' \
        "spec: {requests: 115, latency: {p50: 10ms, p99: 40ms}, series: [$1]}" >series.yaml
}
istio='{name: istio_requests_total}, {name: istio_request_duration_milliseconds_bucket}'
scenario() { printf '%s\n' 'canary: c.yaml' "$@" >s.yaml; }
printed() { grep -F -- "$1" "$out" | rev | cut -d'`' -f2 | rev | grep .; } # WORDS: the last text in backticks of their line
rate_over() { # WINDOW: a metric that needs two scrapes in its window
    local of='destination_workload="{{ target }}",destination_workload_namespace="{{ namespace }}"'
    echo "{name: successes, interval: $1, thresholdRange: {min: 99}, query: '100 * sum(rate(istio_requests_total{$of,response_code!~\"5.*\"}[{{ interval }}]))
        / sum(rate(istio_requests_total{$of}[{{ interval }}]))'}"
}
stop='{name: stop, type: rollback, url: "http://gate.shop/rollback/check"}'

test_a_scenario_that_needs_the_yes_of_a_rollback_webhook_gets_its_line() {
    local expect
    canary '' "$stop"
    for expect in 'phase: Failed' 'cause: stop'; do
        scenario "expect: {$expect}"
        exits 1 "$coalmine" test s.yaml
        printed 'asks for no rollback' >>s.yaml
        exits 0 "$coalmine" test s.yaml
    done
}

test_a_golden_trace_with_that_yes_gets_the_line_too() {
    canary '' "$stop"
    scenario 'trace: true' 'hooks: {stop: 200}'
    exits 0 "$coalmine" test --update s.yaml
    scenario 'trace: true'
    exits 1 "$coalmine" test s.yaml
    printed 'asks for no rollback' >>s.yaml
    exits 0 "$coalmine" test s.yaml
}

test_the_stated_scrape_interval_applies_unless_the_model_has_its_own() {
    canary "$(rate_over 1m)"
    scenario 'model: {requests: 100}' 'expect: {phase: Succeeded}'
    exits 0 "$coalmine" test s.yaml
    exits 1 "$coalmine" test s.yaml --scrape-interval 1m
    does_not_say 'coalmine simulate s.yaml' # which would show a promotion
    echo 'scrapeInterval: 1m' >.coalmine.yaml
    exits 1 "$coalmine" test s.yaml
    scenario "model: {requests: 100, $(printed 'scrape interval')}" 'expect: {phase: Succeeded}'
    exits 0 "$coalmine" test s.yaml
}

test_diff_replays_a_scenario_at_the_scrape_interval_of_its_option() {
    canary "$(rate_over 2m)"
    mv c.yaml before.yaml
    canary "$(rate_over 1m)"
    scenario 'model: {requests: 100}' 'expect: {phase: Succeeded}'
    exits 0 "$coalmine" diff before.yaml c.yaml s.yaml --runs 20
    says '1 release replayed: 1 unchanged'
    exits 0 "$coalmine" diff before.yaml c.yaml s.yaml --runs 20 --scrape-interval 1m
    says '1 release replayed: 1 with a different result'
}

test_a_scenario_that_needs_the_end_after_two_hours_gets_its_line() {
    interval=30m canary
    scenario 'expect: {phase: Progressing}'
    exits 1 "$coalmine" test s.yaml
    equals "$(printed 'slow release')" 'until: 2h'
    printed 'slow release' >>s.yaml
    exits 0 "$coalmine" test s.yaml
}

test_a_model_takes_the_traffic_of_the_series_on_the_command_line_and_says_so() {
    canary
    series "$istio"
    scenario 'model: {versions: {v2: {errors: 0.1%}}}' 'expect: {phase: Succeeded}'
    exits 1 "$coalmine" test s.yaml
    exits 0 "$coalmine" test s.yaml series.yaml
    says 'its model takes 115 req/s and the usual latency from series.yaml'
    exits 0 "$coalmine" simulate s.yaml series.yaml
    says 'its model takes 115 req/s'
    scenario 'model: {requests: 5, versions: {default: {latency: {p50: 5ms, p99: 9ms}}}}' 'expect: {phase: Succeeded}'
    exits 0 "$coalmine" test s.yaml series.yaml
    does_not_say 'its model takes'
}

test_a_trace_without_the_saved_traffic_or_latency_gets_its_line() {
    canary '{name: request-duration, thresholdRange: {max: 500}}'
    series "$istio"
    scenario 'trace: true' 'model: {requests: 50}'
    exits 0 "$coalmine" test --update s.yaml
    exits 1 "$coalmine" test s.yaml series.yaml
    scenario 'trace: true' "model: {requests: 50, versions: {$(printed 'saved latency')}}"
    exits 0 "$coalmine" test s.yaml series.yaml
    scenario 'trace: true' 'model: {}'
    exits 0 "$coalmine" test --update s.yaml
    exits 1 "$coalmine" test s.yaml series.yaml
    scenario 'trace: true' "model: {$(printed 'saved traffic')}"
    exits 0 "$coalmine" test s.yaml series.yaml
}

test_a_path_with_the_name_of_the_service_is_checked() {
    local filter
    series '{name: http_requests_total, labels: {pod: [], namespace: [], status: ["200", "500"], url: [/books/items]}}'
    for filter in '0 only.url=/books/items' '1 only.url=/books/itmes' '1 ignore.url=/books/items'; do
        canary
        sed -i "s|namespace: shop|&, annotations: {coalmine.dev/series: http_requests_total ${filter#* }}|" c.yaml
        exits "${filter%% *}" "$coalmine" test c.yaml series.yaml
    done
}

test_the_case_of_a_file_name_s_ending_does_not_matter() {
    canary
    scenario 'expect: {phase: Failed}'
    mv s.yaml S.YAML
    exits 1 "$coalmine" test .
    says 'S.YAML'
}

run_cases
