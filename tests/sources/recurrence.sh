#!/usr/bin/env bash
# `init`, `audit` and `tune` widen a bound for a daily peak, but not for an incident.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(($(date +%s) / 60 * 60))
until=(--until "$(date -u -d "@$now" +%FT%TZ)")

# service NAME MEAN-MS ERRORS [REFUSED] [BOUNDS]: $days days (or three) of 30 requests a second, with exponential durations.
# The three figures are expressions of awk in `ago`, which counts minutes.
service() {
    awk -v name="$1" -v now="$now" -v days="${days:-3}" -v bounds="${5-0.1 0.25 0.5 1 2.5 5 10 +Inf}" '
    function add(metric, label, more) {
        printf "http_%s{namespace=\"shop\",pod=\"%s-5d4f8b7c9-x2k4p\",path=\"/items\"%s} %d %d\n", metric, name, label, total[metric label] += more, t
    }
    BEGIN {
        count = split(bounds, le)
        for (t = now - days * 86400; t < now + 900; t += 60) {
            ago = (now - t) / 60; mean = ('"$2"') / 1000; errors = '"$3"'; refused = '"${4:-0}"'
            add("requests_total", ",code=\"200\"", 1800 * (1 - errors - refused))
            add("requests_total", ",code=\"404\"", 1800 * refused)
            add("requests_total", ",code=\"500\"", 1800 * errors)
            add("request_duration_seconds_count", "", 1800)
            add("request_duration_seconds_sum", "", 1800 * mean)
            for (i = 1; i <= count; i++)
                add("request_duration_seconds_bucket", ",le=\"" le[i] "\"", i == count ? 1800 : 1800 * (1 - exp(-le[i] / mean)))
        }
    }'
}
lately='ago >= 15 && ago < 45' yesterday='ago >= 1200 && ago < 1440' daily='ago % 1440 >= 600 && ago % 1440 < 720'
{
    service calm 50 0.001
    service outage "$lately ? 500 : 50" "$lately ? 0.08 : 0.001" "$yesterday ? 0.6 : 0"
    service mean "$lately ? 1000 : 100" 0.001 0 ''
    service ongoing 100 'ago < 90 ? 0.08 : 0.001' 0 ''
    # With a mean of 150 ms, 3.6% of the requests take over 500 ms, and 0.1% over a second.
    service once "$yesterday ? 150 : 80" 0.001
    service daily "$daily ? 150 : 80" 0.001
    service both "$yesterday ? 400 : $daily ? 150 : 80" 0.001
    service slowed 'ago < 600 ? 400 : 80' 0.001
    service slowed-mean 'ago < 600 ? 1000 : 100' 0.001 0 ''
    service failing 100 'ago < 4 ? 0.025 : 0.001' 0 ''
    service refusing 100 0.001 'ago < 60 ? 0.6 : 0' ''
    days=7 service relapse 'ago > 1300 && ago < 1320 || ago > 1510 && ago < 1530 ? 500 : 50' 'ago % 1440 >= 600 && ago % 1440 < 720 && ago < 2880 ? 0.15 : 0.001'
    days=7 service long 'ago > 600 && ago < 2400 ? 300 : 50' 'ago > 600 && ago < 2400 ? 0.03 : 0.001'
    days=7 service weekdays 'ago > 2880 && ago % 1440 >= 540 && ago % 1440 < 1020 ? 150 : 50' 0.001
    days=7 service changed 'ago < 1800 ? 150 : 50' 0.001
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"
address=http://$address

init() { # CODE NAME [OPTION]...
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $2, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: $2}},
  template: {metadata: {labels: {app: $2}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}}}}
END
    exits "$1" "$coalmine" init app.yaml --prometheus "$address" "${@:3}"
    cp "$out" canary.yaml
}
canary() { # NAME
    cat >canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: $1
  namespace: shop
  annotations: {coalmine.dev/series: http_requests_total status=code duration=http_request_duration_seconds}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}
  service: {port: 8080}
  analysis:
    interval: 1m
    threshold: 5
    stepWeights: [10, 25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
END
}
ask() { # CODE COMMAND [OPTION]...
    exits "$1" "$coalmine" "$2" canary.yaml --prometheus "$address" --since 3d "${until[@]}" --runs 400 "${@:3}"
}
stops() { # MINUTES-AGO [..TO]: it would stop a version with that fault; the pods show no deploy
    exits 3 "$coalmine" audit canary.yaml --prometheus "$address" --incident "$((now - 60 * $1))${2-}" --runs 400
    says 'is rolled back in 100% of 400 replays'
}
comments() { sed -n 's/^# //p' "$out" | tr '\n' ' '; }

test_init_writes_the_same_canary_after_an_incident() {
    init 0 calm
    does_not_say 'bad periods that do not recur'
    sed s/calm/outage/ canary.yaml >expected.yaml
    init 0 outage --save-series series.yaml
    diff expected.yaml canary.yaml
    grep -qE 'UTC for 3[05]m' "$err"
    says 'UTC for 4h'
    exits 0 "$coalmine" test canary.yaml app.yaml series.yaml
    stops 45
}
test_init_keeps_the_bound_of_a_mean() {
    init 0 mean
    says 'or 3 times the latency'
    says 'Left out'
}
test_init_warns_during_an_incident() {
    init 1 ongoing
    says 'min: 99'
    says 'is not over'
}
test_init_warns_of_each_bound_that_is_broken_right_now() {
    init 1 slowed
    says 'latency is 1'
    says 'right now, and the bound is'
    init 1 slowed-mean
    says 'its mean latency is 1000 ms right now'
    init 1 failing
    says 'of its requests succeed right now'
    init 1 refusing
    says '60% of its requests get a 4xx right now'
}
test_a_week_tells_incidents_from_habits() {
    init 0 calm
    mv canary.yaml calm.yaml
    for name in relapse long; do
        init 0 $name
        says 'Left out'
        does_not_say 'only the last'
        diff <(grep thresholdRange calm.yaml) <(grep thresholdRange canary.yaml)
    done
    for name in weekdays changed; do # a peak that had its last day before the weekend; and slower for 30 hours
        init 0 $name
        does_not_say 'bad periods that do not recur'
        ask 0 audit --max-false-rollbacks 2% --since 7d
    done
}
test_tune_follows_a_change_that_lasts() {
    canary changed
    ask 0 tune --write --since 7d --give-up=slow-3x
    grep 'max: 1000' canary.yaml
}
test_init_names_a_history_of_less_than_a_week() {
    init 0 calm
    says 'only the last 3 days; refit after a week'
    mv canary.yaml calm.yaml
    port=$("$root/tests/cluster/free_port")
    RANGE_MAX=100000 perl "$root/tests/sources/strict.pl" "$port" "$address" &
    trap 'kill $!' EXIT
    address=http://127.0.0.1:$port
    exits 0 curl -fs --noproxy '*' --retry 20 --retry-delay 1 --retry-all-errors "$address/-/ready"
    init 0 calm
    says 'only the last 24h, because Prometheus refused a longer query'
    says 'the range is too long'
    diff calm.yaml canary.yaml
}
test_init_allows_for_a_daily_peak_but_not_for_the_incident_beside_it() {
    init 0 daily
    does_not_say 'bad periods that do not recur'
    sed s/daily/both/ canary.yaml >expected.yaml
    ask 0 audit --max-false-rollbacks 2%
    init 0 both
    diff expected.yaml canary.yaml
}
test_audit_counts_an_incident_and_advises_nothing() {
    canary once
    ask 1 audit --max-false-rollbacks 2% -o json
    # Four hours of 72 are 5.6%.
    jq -e --argjson from $((now - 86400)) '.canaries[0] | debug | (.falseRollbacks.p - 0.056 | fabs) < 0.015 and .advice == null and .bolderAdvice == null
        and (.leftOutPeriods | length == 1 and ((.[0].from | fromdate) - $from | fabs) <= 300)' "$out"
    ask 0 audit
    says 'change nothing: its bad periods are rare'
    ask 1 tune --write
    comments | grep 'only because of rare periods.* UTC for [34]h'
    grep 'max: 500' canary.yaml
}
test_tune_widens_a_bound_for_the_daily_peak_only() {
    canary both
    ask 1 tune --write -o json
    jq -e '.advice | debug | (.falseRollbacks - 0.056 | fabs) < 0.015' "$out"
    grep 'max: 1000' canary.yaml
    stops 1440
}
test_a_kept_incident_stays_stopped_although_it_recurs() {
    canary daily
    ask 0 tune
    says 'max: 1000'
    stops 720 ..30m
    ask 1 tune --write
    comments | grep "no longer stop the incident of $(date -u -d "@$((now - 720 * 60))" '+%F %R')"
    stops 720
    ask 0 audit -o json
    does_not_say thresholdRange.max
}
test_a_scenario_keeps_passing() {
    canary daily
    echo '{canary: canary.yaml, metrics: {request-success-rate: 100, request-duration: 700}, expect: {phase: Failed}}' >slow.yaml
    ask 1 tune slow.yaml --write
    comments | grep 'was rejected, because the Canary would fail .*the scenario slow.yaml'
    exits 0 "$coalmine" test slow.yaml
}

run_cases
