#!/usr/bin/env bash
# Where the series lack buckets or paths, `init --prometheus` promises only what its Canary keeps. `sweep` and Prometheus judge that.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
command -v promtool >/dev/null || skip 'no promtool'
command -v prometheus >/dev/null || skip 'no prometheus'
now=$(date +%s)

counter() { # APP NAME LABELS RATE: two days of it; RATE is an expression of awk in `hour`
    awk -v series="$2{namespace=\"shop\",pod=\"$1-5d4f8b7c9-x2k4p\",$3}" -v now="$now" 'BEGIN {
        for (t = now - 48 * 3600; t < now + 1800; t += step) {
            step = t >= now - 600 ? 15 : 120; hour = t % 86400 / 3600
            printf "%s %.3f %d\n", series, n, t
            n += step * ('"$4"')
        }
    }'
}
timer() { # APP RATE SECONDS: as Spring Boot exports it, with its probes
    counter "$1" http_server_requests_seconds_count 'status="200",uri="/items"' "$2"
    counter "$1" http_server_requests_seconds_sum 'status="200",uri="/items"' "$2 * ($3)"
    counter "$1" http_server_requests_seconds_count 'status="200",uri="/healthz"' 0.8
    counter "$1" http_server_requests_seconds_sum 'status="200",uri="/healthz"' 0.0008
}
probes=0.933 # four pods, each with two probes in 10 seconds and a scrape in 30
{
    timer spring 5 0.108 && timer slowed 5 0.324 && timer seldom 0.02 0.108 && timer batches 5 'hour % 4 < 1 ? 0.4 : 0.1'
    counter django django_http_responses_total_by_status_total 'status="200"' "0.5 + $probes"
    counter django django_http_responses_total_by_status_view_total 'status="200",view="items"' 0.5
    counter django django_http_responses_total_by_status_view_total 'status="200",view="shop.views.health_check"' $probes
    counter hidden django_http_responses_total_by_status_total 'status="200"' "5 + $probes"
    counter hidden django_http_responses_total_by_status_view_total 'status="200",view="items"' "5 + $probes"
    counter idle http_requests_total 'code="200"' $probes
    counter half http_requests_total 'code="200"' "2 * $probes"
    counter office http_requests_total 'code="200"' "$probes + (hour >= 8 && hour < 17 ? 20 : 0)"
    counter unprobed http_requests_total 'code="200"' 0.1
    counter grpc grpc_server_handled_total 'grpc_service="shop.Items",grpc_code="OK"' 5
    echo '# EOF'
} >"$work/history"
exits 0 promtool tsdb create-blocks-from openmetrics --max-block-duration=1000h "$work/history" "$work/data"
address=http://127.0.0.1:$("$root/tests/cluster/free_port")
prometheus --config.file=/dev/null --storage.tsdb.path="$work/data" --web.listen-address="${address#http://}" >"$work/server.log" 2>&1 &
server=$!
trap 'kill $server; wait; rm -rf "$work"' EXIT
exits 0 curl -fs --noproxy '*' --retry 60 --retry-delay 1 --retry-all-errors "$address/-/ready"

init() { # CODE NAME [OPTION]...
    local probe='{httpGet: {path: /healthz, port: 8080}}'
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $2, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: $2}},
  template: {metadata: {labels: {app: $2}}, spec: {containers: [{name: app, image: app, ports: [{name: ${port:-http}, containerPort: 8080}],
    readinessProbe: $probe, livenessProbe: $probe}]}}}}
END
    exits "$1" "$coalmine" init app.yaml --prometheus "$address" "${@:3}"
    cp "$out" canary.yaml
    cp "$err" summary
}
sweeps() { # CONDITION OPTION...
    "$coalmine" sweep canary.yaml app.yaml --runs 400 -o json "${@:2}" | jq -e ".cells[0].rollback.p | debug | $1"
}
promised_errors() { sed -n 's/.*95% of the versions with \([0-9]*\)% errors.*/\1/p' summary; }
promised_slowdown() { sed -n 's/.* or \([0-9]*\) times the latency/\1/p' summary; }
duration_of() { # APP: the verdict of Prometheus on its pods
    sed "s/name: spring/name: $1/" canary.yaml >asked.yaml
    "$coalmine" metric --canary asked.yaml --metrics-server "$address" -o json request-duration | jq -r .verdict
}

test_a_mean_stops_three_times_the_latency() {
    init 0 spring
    says '{max: 220}'
    equals "$(promised_slowdown)" 3
    says 'management.metrics.distribution.percentiles-histogram.http.server.requests=true'
    equals "$(duration_of spring) $(duration_of slowed)" 'pass fail'
    # A median of 48 ms and a 99th percentile of 920 ms have that mean, and the spread that init assumes.
    sweeps '. <= 0.02' --rps 5 --error-rate 0.001 --latency 48,920
    sweeps '. >= 0.95' --rps 5 --error-rate 0 --latency 48,920 --slowdown 3
}
test_any_runtime_gets_a_warm_up() {
    init 0 spring
    says 'coalmine.dev/warm-up: 1m  #'
    exits 0 "$coalmine" check canary.yaml app.yaml --fail-on error
    init 0 spring --queries
    exits 0 "$coalmine" explain canary.yaml
    says 'duration can delay the step, but fails no check'
}
test_a_mean_of_few_requests_needs_more_room_and_says_the_price() {
    init 0 seldom
    [ "$(promised_slowdown)" -gt 3 ]
    sweeps '. <= 0.02' --rps 0.02 --error-rate 0 --latency 48,920
    sweeps '. >= 0.95' --rps 0.02 --error-rate 0 --latency 48,920 --slowdown "$(promised_slowdown)"
}
test_slow_hours_raise_the_bound_of_a_mean() {
    init 0 batches
    [ "$(promised_slowdown)" -gt 3 ]
    sweeps '. <= 0.02' --rps 5 --error-rate 0 --latency 330,1400 # a mean of 400 ms
}
test_a_counter_that_can_leave_probes_out_is_preferred() {
    init 0 django
    says 'by_status_view_total of the application'
    says '0.50 req/s;'
    does_not_say 'may count as requests'
    init 0 hidden
    says 'by_status_view_total of the application'
    says '0.80 more a second may be probes'
}
test_probes_alone_get_a_warning_and_no_promise() {
    init 1 idle
    says 'they may be all that it counts'
    says 'any version may get through'
    does_not_say 'Stops '
}
test_a_promise_is_about_the_errors_of_users() {
    init 0 half --save-series series.yaml
    equals "$(awk '$1 == "requests:" { printf "%.1f", $2 }' series.yaml)" 0.9
    says '0.93 req/s;'
    sweeps '. >= 0.95' --rps 1.866 --error-rate "$(jq -n "$(promised_errors) / 200")" # half of the requests are probes
    sweeps '. <= 0.02' --rps 1.866 --error-rate 0.001
}
test_probes_fill_the_verdicts_of_a_night() {
    init 0 office
    says 'by day, 0.00 at night'
    says 'in quiet hours, probes alone may promote any version'
}
test_fewer_requests_than_probes_show_that_those_do_not_count() {
    init 0 unprobed
    says '0.10 req/s;'
    does_not_say 'more a second may be probes'
}
test_refusals_of_grpc_are_said_to_succeed() {
    port=grpc init 0 grpc
    says 'statuses such as Unauthenticated and NotFound count as successes'
    does_not_say 'do not show their share'
}

run_cases
