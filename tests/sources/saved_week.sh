#!/usr/bin/env bash
# `init --save-series` saves the week of a real Prometheus. With that file alone, `diff` agrees with `audit`'s history.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
command -v promtool >/dev/null || skip 'no promtool'
command -v prometheus >/dev/null || skip 'no prometheus'
now=$(($(date +%s) / 60 * 60))

# service NAME DAYS BUCKETS ERRORS [IS-SCRAPED [RPS]]: the last three are expressions of awk, in `minute` (of the day) and `ago` (hours).
# 88% take up to 100ms and the others up to 250ms, so Prometheus puts the p90 at 125ms. Without BUCKETS, it has a summary.
service() {
    awk -v name="$1" -v first=$((now - $2 * 86400)) -v now="$now" -v last="$((4 + $3))" 'BEGIN {
        split("- - - - 0.05 0.1 0.25 0.5 1 +Inf", le)
        split("- - 1 0.06 0.5 0.88 1 1 1 1", part)
        for (i = 1; i <= last; i++) {
            metric = i <= 2 ? "http_requests_total" : "http_request_duration_seconds_" (i == 3 ? "count" : i == 4 ? "sum" : "bucket")
            label = i <= 2 ? ",code=\"" (i == 1 ? 200 : 500) "\"" : i > 4 ? ",le=\"" le[i] "\"" : ""
            n = 0
            for (t = first; t < now + 1800; t += step) {
                step = t >= now - 1200 ? 15 : 60
                ago = (now - t) / 3600; minute = int(t % 86400 / 60); errors = '"$4"'
                if ('"${5:-1}"')
                    printf "%s{namespace=\"shop\",pod=\"%s-5d4f8b7c9-x2k4p\"%s} %d %d\n", metric, name, label, n, t + 7
                n += step * ('"${6:-100}"') * (i == 1 ? 1 - errors : i == 2 ? errors : part[i])
            }
        }
    }'
}
{
    service bursts 3 6 'minute % 120 >= 17 && minute % 120 < 20 && ago > 1 ? 0.03 : 0.0005'
    service restless 7 0 'minute % 20 < 2 && ago > 1 ? 0.02 : 0'
    service gap 2 0 0.001 'ago < 20 || ago > 30'
    service office 2 0 0 1 'minute >= 480 || ago < 1 ? 5 : minute >= 240 ? 0.5 : 0'
    echo '# EOF'
} >"$work/history"
exits 0 promtool tsdb create-blocks-from openmetrics --max-block-duration=1000h "$work/history" "$work/data"
address=127.0.0.1:$("$root/tests/cluster/free_port")
prometheus --config.file=/dev/null --storage.tsdb.path="$work/data" --web.listen-address="$address" >"$work/server.log" 2>&1 &
server=$!
trap 'kill $server; wait; rm -rf "$work"' EXIT
exits 0 curl -fs --noproxy '*' --retry 60 --retry-delay 1 --retry-all-errors "http://$address/-/ready"

save() { # NAME [OPTION]...
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}}}}
END
    exits 0 "$coalmine" init app.yaml --gateway public --prometheus "http://$address" --save-series series.yaml "${@:2}"
    cp "$out" canary.yaml
}
policy() { # MAX [ANNOTATION]
    cat <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: bursts
  namespace: shop
  annotations:
    coalmine.dev/series: http_requests_total duration=http_request_duration_seconds percentile=90 status=code
    ${2-}
spec:
  provider: gatewayapi:v1
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: bursts}
  service: {port: 8080, gatewayRefs: [{name: public}]}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [10, 25, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}}
      - {name: request-duration, thresholdRange: {max: $1}}
END
}
rows() { grep -c '^      - \[' series.yaml; }

test_a_bake_time_loses_as_many_releases_as_in_the_history() {
    local truth
    save bursts
    grep -E 'T[0-9]{2}:1[78]:00Z, +[0-9.]+, +3%' series.yaml
    policy 400 >old.yaml
    policy 400 'coalmine.dev/watch: 20m' >new.yaml
    exits 0 "$coalmine" audit old.yaml app.yaml --prometheus "http://$address" --since 3d --runs 100 --max-false-rollbacks 50% --history history.db
    truth=$("$coalmine" sweep new.yaml --history history.db --errors 0 --runs 2000 -o json | jq '.cells[0].rollback.p')
    exits 1 "$coalmine" diff --exit-code old.yaml new.yaml series.yaml -o json
    jq -e --argjson truth "$truth" '.b.sweep.cells[0].rollback.p | debug | . > 0.15 and (. - $truth | fabs) < 0.03' "$out"
}

test_a_saved_percentile_is_interpolated_once() {
    save bursts
    grep 'p88: 100ms, p90: 125ms' series.yaml
    sed -i '/^  week:/,$d' series.yaml
    policy 124 >new.yaml
    exits 1 "$coalmine" test new.yaml series.yaml
    says 'fails with the value 125'
}

test_many_bursts_fill_400_rows_and_a_summary_says_what_it_lacks() {
    save restless
    [ "$(rows)" -ge 398 ]
    [ "$(rows)" -le 400 ]
    [ "$(grep -c ':00:00Z,' series.yaml)" -ge 167 ]
    grep 'It lacks the percentiles' series.yaml
    exits 0 "$coalmine" test canary.yaml app.yaml series.yaml
}

test_hours_without_scrapes_are_one_row_without_data() {
    save gap
    equals "$(grep -c 'Z, *no data]' series.yaml)" 1
    [ "$(rows)" -le 42 ]
}

test_a_table_that_is_cut_short_is_refused() {
    save gap
    head -n -5 series.yaml >short.yaml
    exits 3 "$coalmine" test canary.yaml app.yaml short.yaml
    says 'is missing'
}

# Its p99 is 250ms. It needs a server of its own, because Prometheus takes no samples that are older than its blocks.
test_a_native_histogram_has_its_shares_too() {
    local address
    ! prometheus --version 2>&1 | grep -qE ', version 2\.[1-3]?[0-9]\.' || return 0
    address=127.0.0.1:$("$root/tests/cluster/free_port")
    prometheus --web.enable-remote-write-receiver --enable-feature=native-histograms --config.file=/dev/null \
        --storage.tsdb.path=data --web.listen-address="$address" >server.log 2>&1 &
    # shellcheck disable=SC2064 # it is this server
    trap "kill $!; wait" EXIT
    exits 0 curl -fs --noproxy '*' --retry 60 --retry-delay 1 --retry-all-errors "http://$address/-/ready"
    SAMPLES=3200 perl "$root/tests/sources/native.pl" $(($(date +%s) + 540)) namespace shop pod native-5d4f8b7c9-x2k4p path /items |
        curl -fsS --noproxy '*' -H 'Content-Type: application/x-protobuf' -H 'Content-Encoding: snappy' --data-binary @- "http://$address/api/v1/write"
    save native
    grep -E 'T06:00:00Z, +10, +0%, +60ms, .* 96.67%, .* 99.67%, .* 100%]' series.yaml
    exits 0 "$coalmine" test canary.yaml app.yaml series.yaml
    does_not_say 'rolled back'
}

test_the_nights_are_rows_of_the_table() {
    save office
    grep -E 'T06:00:00Z, +0.5,' series.yaml
    grep -E 'T02:00:00Z, +0]' series.yaml
    exits 1 grep requestsAtNight series.yaml
}

test_the_pull_request_that_adds_the_canary_of_init_gets_a_check_mark() {
    local queries
    for queries in '' --queries; do
        save gap $queries
        { cat app.yaml; echo ---; cat canary.yaml; } >added.yaml
        grep 4xx-rate canary.yaml
        exits 0 "$coalmine" diff app.yaml added.yaml series.yaml
        says '✓ **Test:**'
    done
}

run_cases
