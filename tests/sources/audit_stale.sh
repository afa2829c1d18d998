#!/usr/bin/env bash
# Services change after init has written their Canaries. `audit` finds the stale ones in a real Prometheus.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
end=$(($(date +%s) / 300 * 300))

ago() { # HOURS [FORMAT]
    date -u -d "@$((end - 3600 * $1))" "+${2:-%FT%TZ}"
}

# service NAME MEDIAN_MS CHANGE FROM [UNTIL]: three days at 20 requests a second. The change lasts from FROM to UNTIL hours ago.
# A number as CHANGE multiplies the latency.
service() {
    awk -v name="$1" -v median="$2" -v change="$3" -v from="$4" -v until="${5:--1}" -v end="$end" '
    function add(series, more, n) {
        series = series "{" labels more "}"
        printf "%s %.3f %d\n", series, sums[series] += n, t
    }
    BEGIN {
        split("0.005 0.025 0.05 0.1 0.25 0.5 1 2.5 10", le)
        step = 300
        for (t = end - 73 * 3600; t <= end + 1800; t += step) {
            now = end - t < from * 3600 && end - t >= until * 3600 ? change : ""
            n = step * (now == "idle" ? 0 : now == "busier" ? 100 : 20)
            step = t < end - 1800 ? 300 : 30
            if (now == "unscraped") continue
            labels = "namespace=\"shop\"," (now == "label" ? "pod_name" : "pod") "=\"" name "-primary-6d5f8c7b9d-x2k4q\""
            seconds = median / 1000 * (now + 0 > 0 ? now : 1)
            prefix = now == "renamed" ? "app" : "http"
            add(prefix "_requests_total", ",code=\"200\"", n * 0.9995)
            add(prefix "_requests_total", ",code=\"500\"", n * 0.0005)
            if (now == "untimed") continue
            if (now == "probes") n = 0
            timer = (now == "histogram" ? "http_server" : prefix) "_request_duration_seconds"
            add(timer "_count", "", n)
            if (now != "sumless") add(timer "_sum", "", n * seconds * 1.11)
            add(timer "_bucket", ",le=\"+Inf\"", n)
            for (b in le) add(timer "_bucket", ",le=\"" le[b] "\"", n / (1 + (seconds / le[b]) ^ 4))
        }
    }'
}
{
    for change in renamed unscraped histogram untimed sumless label busier; do service $change 40 $change 30; done
    service steady 40 1 99
    service gap 40 unscraped 30 24
    service idle 40 idle 2
    service probes 40 probes 2
    service oldname 40 renamed 99
    service oldhistogram 40 histogram 99
    service faster 200 0.1 99
    service quick 0.5 1 99
    service slower 40 4 99
    service lately 40 6 30
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"
fetch=(--prometheus "http://$address" --since 3d --until "$(ago 0)" --runs 200)

manifests() { # NAME [PERCENTILE_MAX MEAN_MAX]
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, namespace: shop}, spec: {selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: app, image: "app:1", ports: [{name: http, containerPort: 8080}],
    readinessProbe: {tcpSocket: {port: http}}, lifecycle: {preStop: {exec: {command: [sleep, "10"]}}}}]}}}}
END
    cat >canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: $1
  namespace: shop
  annotations:
    coalmine.dev/rollback: at-once
    coalmine.dev/replicas: "4"
    coalmine.dev/weight-by: pods
    coalmine.dev/series: http_requests_total duration=http_request_duration_seconds percentile=95 status=code missing-status=failed
$(printf '    coalmine.dev/judge.request-%s: threshold gather=100 max-wait=6h\n' success-rate duration mean-duration)
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}
  service: {port: 80, targetPort: http}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 2m}
      - {name: request-duration, thresholdRange: {max: ${2:-250}}, interval: 2m}
      - {name: request-mean-duration, thresholdRange: {max: ${3:-100}}, interval: 2m}
END
}
join_lines() {
    cat "$out"
    sed 's/^# //' "$out" | tr -s ' \n' ' ' >joined
    mv joined "$out"
}
audit() { # EXIT CONDITION: with a budget. The JSON comes from the server, and the table from the kept history.
    exits "$1" "$coalmine" audit ./*.yaml --max-false-rollbacks 2% "${fetch[@]}" -o json
    jq -e ".canaries[0] | $2" "$out" >/dev/null || fail "not $2 in: $(cat "$out")"
    exits "$1" "$coalmine" audit ./*.yaml --max-false-rollbacks 2% --runs 200 --history history.db
    join_lines
}
is_fine() {
    audit 0 '.fine and .stale == [] and .looseLatency == [] and .refit == false'
}
init_mends_it() {
    exits 0 "$coalmine" init app.yaml canary.yaml --prometheus "http://$address"
    cp "$out" canary.yaml
    is_fine
}

test_harmless_changes_raise_no_alarm() {
    for name in steady gap idle probes busier; do
        manifests $name
        is_fine
    done
}

test_a_replaced_series_is_a_mistake() {
    for case in renamed:app_requests_total histogram:http_server_request_duration_seconds_bucket 'label:a series with the label pod_name'; do
        manifests "${case%:*}"
        audit 1 '.fine == false and .refit and .stale[0].code == "seriesReplaced"'
        says '100% (from now on)'
        says "the same pods count requests in ${case#*:}."
        init_mends_it
    done
}

test_a_replaced_series_is_found_without_the_deployment() {
    manifests renamed
    rm app.yaml
    audit 1 '.stale[0].code == "seriesReplaced"'
    exits 1 "$coalmine" tune canary.yaml "${fetch[@]}" --refresh
    says 'Mistake: http_requests_total ended at'
}

test_requests_that_are_no_longer_timed_are_a_mistake() {
    manifests untimed
    audit 1 '.stale | map(.series) == ["http_request_duration_seconds_bucket"]'
    says 'restore the series'
    manifests sumless
    audit 1 '.stale | map(.series) == ["http_request_duration_seconds_sum"]'
}

test_a_series_that_only_ended_fails_no_budget() {
    manifests unscraped
    audit 0 ".fine == null and .refit == false and (.stale[0] | .code == \"seriesEnded\" and ((.lastSeen | fromdate) - $(ago 30 %s) | fabs) <= 300)"
    says 'http_requests_total ended at'
    says '1 Canary is stale'
    does_not_say '✓'
}

test_a_missing_series_fails_no_budget() {
    manifests oldhistogram
    audit 0 '.fine == null and .refit and .stale[0].lastSeen == null'
    says "http_request_duration_seconds_bucket has had no sample since at least $(ago 72 '%F %R') UTC"
    manifests oldname
    audit 3 '.whyNotCode == "noSeries" and .refit'
    says 'count requests in app_requests_total'
    mv canary.yaml oldname.yaml
    manifests planned
    mv canary.yaml planned.yaml
    manifests steady
    exits 0 "$coalmine" audit ./*.yaml --max-false-rollbacks 2% "${fetch[@]}" -o json
    equals "$(jq -c '[.fine, (.canaries[] | select(.refit).canary)]' "$out")" '[1,"shop/oldname"]'
}

test_the_bounds_of_a_faster_service_are_stale() {
    manifests faster 1000 500
    audit 0 '.fine == null and .refit and .stale[0].code == "looseLatency" and (.looseLatency | map(.maxMs)) == [1000, 500]'
    says '10× latency'
    says 'request-mean-duration was 22 ms (max 500 ms)'
    init_mends_it
}

test_a_loose_bound_that_init_would_keep_is_not_stale() {
    manifests quick 100 12
    audit 0 '.fine and .refit == false and .stale == [] and (.looseLatency | length) == 2'
    says '10× latency'
    says 'would write no tighter bound'
}

test_a_slower_service_gets_both_bounds() {
    for name in slower lately; do
        manifests $name
        audit 1 '.refit and .advice.falseRollbacks == 0'
        says 'request-duration max: 250 → 1000, request-mean-duration max: 100 →'
        says 'Latency is the cause'
        exits 0 "$coalmine" tune canary.yaml --history history.db --runs 200 --write
        join_lines
        says 'Latency is the cause'
        is_fine
    done
}

run_cases
