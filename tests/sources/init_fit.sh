#!/usr/bin/env bash
# `init --prometheus` fits the Canary to a service's slow tail, its 4xx and its hours. `sweep` and `audit` judge the result.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
command -v promtool >/dev/null || skip 'no promtool'
command -v prometheus >/dev/null || skip 'no prometheus'
now=$(($(date +%s) / 60 * 60))
until=(--until "$(date -u -d "@$now" +%FT%TZ)")

# service NAME DAYS RPS REFUSED [SLOW]: the last three are expressions of awk, in `ago` (hours), `hour` and `weekend`.
# With SLOW it has a histogram with a median of 40 ms, and that share of the requests takes 1 to 2.5 seconds.
service() {
    awk -v name="$1" -v first=$((now - $2 * 86400)) -v now="$now" -v last="$(($# > 4 ? 12 : 2))" 'BEGIN {
        split("- - 0.05 0.1 0.25 0.5 1 2.5 5 +Inf", le)
        split("- - 0.65 0.945 0.9994 1 1 1 1 1 1 0.05", below)
        for (i = 1; i <= last; i++) {
            metric = i <= 2 ? "http_requests_total" : "http_request_duration_seconds_" (i <= 10 ? "bucket" : i == 11 ? "count" : "sum")
            label = i <= 2 ? ",code=\"" (i == 1 ? 200 : 404) "\"" : i <= 10 ? ",le=\"" le[i] "\"" : ""
            n = 0
            for (t = first; t < now + 1800; t += step) {
                step = t >= now - 1200 ? 15 : last > 2 ? 60 : 600
                ago = (now - t) / 3600; hour = t % 86400 / 3600; weekend = (int(t / 86400) + 3) % 7 >= 5
                refused = '"$4"'; slow = '"${5:-0}"'
                printf "%s{namespace=\"shop\",pod=\"%s-5d4f8b7c9-x2k4p\",path=\"/items\"%s} %d %d\n", metric, name, label, n, t
                n += step * ('"$3"') * (i == 1 ? 1 - refused : i == 2 ? refused : i == 12 ? below[i] + 1.7 * slow : below[i] * (i <= 7 ? 1 - slow : 1))
            }
        }
    }'
}
{
    service reports 2 5 0 0.007
    service batches 2 5 0 'hour % 4 < 0.5 ? 0.3 : 0'
    service office 7 'hour >= 8 && hour < 17 && !weekend ? 5 : 0.05' 0
    service closed 7 'hour >= 8 && hour < 17 && !weekend ? 5 : 0' 0
    service scanned 7 5 'ago > 50 && ago < 70 ? 0.95 : 0.02'
    service lookup 7 5 'ago % 48 > 24 && ago % 48 < 47 ? 0.3 : 0.02'
    service lost 2 5 0.8
    echo '# EOF'
} >"$work/history"
exits 0 promtool tsdb create-blocks-from openmetrics --max-block-duration=1000h "$work/history" "$work/data"
address=127.0.0.1:$("$root/tests/cluster/free_port")
prometheus --config.file=/dev/null --storage.tsdb.path="$work/data" --web.listen-address="$address" >"$work/server.log" 2>&1 &
server=$!
trap 'kill $server; wait; rm -rf "$work"' EXIT
exits 0 curl -fs --noproxy '*' --retry 60 --retry-delay 1 --retry-all-errors "http://$address/-/ready"

init() { # NAME [OPTION]...
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}}}}
END
    exits 0 "$coalmine" init app.yaml --prometheus "http://$address" "${@:2}"
    cp "$out" canary.yaml
    "$coalmine" check --fail-on warning canary.yaml
}
sweeps() { # CONDITION OPTION...
    "$coalmine" sweep canary.yaml app.yaml --runs 200 -o json "${@:2}" | jq -e ".cells[0] | debug | $1"
}
keeps_the_budget() {
    exits 0 "$coalmine" audit canary.yaml app.yaml --prometheus "http://$address" --since 2d "${until[@]}" --runs 400 --max-false-rollbacks 2% --catch 5% -o wide
}

test_a_slow_tail_costs_no_release_and_three_times_the_latency_is_stopped() {
    init reports
    says percentile=95
    says '{max: 250}'
    says request-mean-duration
    says 'or 3 times the latency'
    keeps_the_budget
    says 'request-4xx-rate is not modelled'
    sweeps '.rollback.p >= 0.95' --history history.db --error-rate 0 --slowdown 3
}

test_written_out_queries_keep_the_budget_too() {
    init reports --queries
    says 'histogram_quantile(0.95'
    keeps_the_budget
}

test_slow_half_hours_raise_the_bound_and_the_summary_says_the_price() {
    init batches
    grep -E 'or ([4-9]|[0-9]{2}) times the latency' "$err"
    keeps_the_budget
}

test_office_hours_get_the_canary_of_their_days() {
    init office
    says '5.00 req/s by day, 0.05 at night'
    says 'gather=100'
    says 'stepWeights: [10, 25, 50]'
    says 'coalmine promote shop/office'
    does_not_say 'coalmine.dev/window'
    # 300 requests at 50% of 0.05 a second
    says 'At night    a release takes about 3h'
    says 'Weekend     a release takes about 3h'
    sweeps '.rollback.p <= 0.02 and (.durationSeconds.median / 3600 | round) == 3' --rps 0.05 --error-rate 0.001
    exits 0 "$coalmine" prove canary.yaml app.yaml --max-weight 50 --mishaps 0
    says 'manual commands, a second deploy, a quick revert'
}

test_a_release_outlasts_a_night_without_requests_but_no_weekend() {
    init closed
    says 'max-wait=24h'
    says 'ends in the morning'
    says 'Weekend     too few requests'
}

test_one_day_of_a_scanner_is_not_ordinary() {
    init scanned
    says '{max: 25}'
    sweeps '.rollback.p == 1' --rps 5 --error-rate 1 --base-error-rate 0.02 --error-status 4xx
    sweeps '.rollback.p == 0' --rps 5 --error-rate 0.95 --base-error-rate 0.95 --error-status 4xx
}

test_many_4xx_every_other_day_are_ordinary() {
    init lookup
    sweeps '.rollback.p == 0' --rps 5 --error-rate 0.45 --base-error-rate 0.3 --error-status 4xx
    sweeps '.rollback.p == 1' --rps 5 --error-rate 1 --base-error-rate 0.3 --error-status 4xx
}

test_mostly_4xx_allow_no_bound() {
    init lost
    says 'no bound is safely above the 80%'
    says 'Misses      4xx, '
    does_not_say request-4xx-rate
}

test_a_disaster_needs_one_check_and_a_cold_start_is_none() {
    init scanned
    # A fifth of the traffic for one minute is 600 requests.
    sweeps '.rollback.p == 1 and .badRequests.mean < 700' --rps 50 --error-rate 1 --base-error-rate 0.001
    sweeps '.rollback.p <= 0.02' --rps 50 --error-rate 0.001 --warm-up 30s,0.5
    sweeps '.rollback.p <= 0.02' --rps 50 --error-rate 0.001 --warm-up 20s,1 # a burst of the new version alone
    sweeps '.rollback.p <= 0.02' --rps 50 --error-rate 0.001 --blip 0.02,0.8  # bursts of both
}

run_cases
