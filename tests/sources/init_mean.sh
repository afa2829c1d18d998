#!/usr/bin/env bash
# `init --prometheus` bounds the mean latency beside a percentile. `sweep`, `audit` and `test` judge its promises.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(($(date +%s) / 60 * 60))
until=(--until "$(date -u -d "@$now" +%FT%TZ)")

# service NAME HOURS RPS MEAN BOUND:SHARE...: MEAN is an expression of awk in `ago` (minutes), and all times are in ms.
# So is $SLOW, the share of the requests beyond the last bound. As with real scrapes, no sample is exactly on the minute.
service() {
    awk -v name="$1" -v first=$((now - $2 * 3600)) -v now="$now" -v rps="$3" -v unit="${UNIT_MS-1000}" -v buckets="${*:5}${5:+ +Inf:1}" '
        function series(part, label, share, is_sum,    t, n, ago) {
            for (t = first; t < now + 1800; t += 30) {
                ago = (now - t) / 60
                printf "http_request_duration_seconds_%s{namespace=\"shop\",pod=\"%s-5d4f8b7c9-x2k4p\",path=\"/items\",code=\"200\"%s} %.*f %d\n",
                    part, name, label, 3 * is_sum, n, t + 7
                n += 30 * rps * (is_sum ? ('"$4"') / unit : label ~ /[0-9]/ ? share * (1 - ('"${SLOW-0}"')) : 1)
            }
        }
        BEGIN {
            count = split(buckets, all, " ")
            for (i = 1; i <= count; i++) {
                split(all[i], one, ":")
                series("bucket", ",le=\"" (i < count ? one[1] / unit : one[1]) "\"", one[2], 0)
            }
            series("count", "", 1, 0)
            series("sum", "", 0, 1)
        }'
}
proxy() { # COUNTER STATUS DURATION LABELS: what `pay` serves, as a proxy exports it
    UNIT_MS=$([[ $3 == *_seconds ]] && echo 1000 || echo 1) service pay 2 5 206 "${pay[@]}" |
        sed -E "s/namespace=.*code=\"200\"/$4,$2/; s/^http_request_duration_seconds/$3/" |
        tee "$work/timed"
    [ "$1" = "$3_count" ] || sed -n "s/^$3_count/$1/p" "$work/timed"
}
pay=(100:0.2 250:0.75 500:0.97 1000:0.999 2500:1 5000:1)
{
    service pay 3 5 206 "${pay[@]}"
    service sleepy 3 0.7 206 "${pay[@]}"
    service quick 3 50 3 100:1 250:1 1000:1
    service tail 3 20 60 25:0.6 50:0.8 100:0.9 250:0.96 500:0.985 1000:0.996 2500:1 5000:1
    # One request in 400 is an export of 29 s.
    SLOW='t / 30 % 5 ? 0 : 1 / 80' service exports 26 2.666667 't / 30 % 5 ? 5 : 367.5' 10:1 100:1 250:1 10000:1
    service summary 3 20 20
    # From two hours ago it is four times as slow for half an hour, and no request leaves its bucket.
    service hidden 5 20 'ago > 90 && ago <= 120 ? 80 : 20' 100:1 250:1 1000:1
    service sick 5 20 'ago <= 20 ? 80 : 20' 100:1 250:1 1000:1
    # Four times a day, it takes 95 ms for an hour.
    service batches 50 20 'ago % 360 > 300 ? 95 : 20' 100:1 250:1 1000:1
    proxy istio_requests_total 'response_code="200"' istio_request_duration_milliseconds \
        'reporter="destination",destination_workload_namespace="shop",destination_workload="istio"'
    proxy response_total 'status_code="200",classification="success"' response_latency_ms \
        'namespace="shop",deployment="linkerd",direction="inbound"'
    for side in '' -canary; do
        proxy envoy_cluster_upstream_rq 'envoy_response_code="200"' envoy_cluster_upstream_rq_time "envoy_cluster_name=\"shop_web${side}_80\""
        proxy traefik_service_request_duration_seconds_count 'code="200"' traefik_service_request_duration_seconds "service=\"shop-web$side-80@kubernetescrd\""
    done
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"
server_options=(--prometheus "http://$address")

modes=(router pods in-place)
init() { # NAME MODE [OPTION]...: the summary is then in the file `summary`
    local labels="app: $1" options=()
    [ "$2" != router ] || labels+=', sidecar.istio.io/inject: "true"'
    [ "$2" != in-place ] || options=(--in-place)
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, namespace: shop}, spec: {replicas: 10, selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {$labels}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}}}}
END
    exits 0 "$coalmine" init app.yaml "${server_options[@]}" "${options[@]}" "${@:3}"
    cp "$out" canary.yaml
    cp "$err" summary
    "$coalmine" check --fail-on warning canary.yaml
}
bound_of() { # METRIC
    grep -A1 -- "- name: $1\$" canary.yaml | sed -n 's/.*{max: \([0-9]*\)}.*/\1/p'
}
sweeps() { # CONDITION OPTION...
    "$coalmine" sweep canary.yaml app.yaml --runs 200 -o json "${@:2}" | jq -e ".cells[0] | if $1 then true else debug | false end"
}
audits() { # CONDITION OPTION...
    "$coalmine" audit canary.yaml app.yaml --runs 300 -o json "${@:2}" | jq -e ".canaries[0] | if $1 then true else debug | false end"
}
minutes() { # SED-PATTERN of the summary, whose group is a time such as 3h26m
    local time
    time=$(sed -n "s/$1/\1/p" summary | sed 's/h/*60+/; s/m/+/')
    echo $((${time:?}0))
}

test_the_bound_is_twice_the_mean_and_at_least_10_ms_more() {
    init pay pods
    equals "$(bound_of request-duration) $(bound_of request-mean-duration)" '1000 450'
    says 'coalmine.dev/warm-up: 1m '
    exits 0 "$coalmine" metric request-mean-duration --canary canary.yaml "${server_options[@]}"
    grep -qE 'duration +(205\.99|206)' "$out"
    init quick pods
    equals "$(bound_of request-mean-duration)" 15
}

has_the_mean_of_pay() {
    equals "$(bound_of request-mean-duration)" 450
    "$coalmine" metric request-mean-duration --canary canary.yaml "${server_options[@]}" -o json | jq -e '.value | round == 206'
    sed -i 's/{max: 450}/{max: 150}/' canary.yaml
    audits '.falseRollbacks.p > 0.9' "${server_options[@]}" --since 1h "${until[@]}" --runs 100
}

test_the_sum_of_a_proxy_serves_too() {
    local name
    for name in istio linkerd; do
        init $name router
        has_the_mean_of_pay
    done
    for name in contour traefik; do
        sed 's/, namespace: [a-z]*//' "$root/tests/golden/init/$name.yaml" >app.yaml
        "$coalmine" init app.yaml -n shop "${server_options[@]}" >canary.yaml
        has_the_mean_of_pay
    done
}

test_without_buckets_one_metric_gets_that_bound() {
    init summary pods
    says 'percentile=mean'
    does_not_say request-mean-duration
    equals "$(bound_of request-duration)" 40
}

test_the_summary_promises_what_sweep_finds() {
    local name mode slowdown
    for name in pay sleepy quick tail summary; do
        rm -f series.yaml
        for mode in "${modes[@]}"; do
            init $name "$mode" --save-series series.yaml
            slowdown=$(tr -s ' \n' ' ' <summary | sed -n 's/.* \([0-9][0-9]*\) times the latency.*/\1/p')
            echo "$name, $mode: ${slowdown:?} times as slow"
            [ "$slowdown" -le "$([ $name = quick ] && echo 7 || echo 4)" ]
            sweeps '.rollback.p >= 0.95' series.yaml --error-rate 0 --slowdown "$slowdown"
            sweeps '.rollback.p <= 0.02' series.yaml --error-rate 0 --slowdown 1.2
        done
    done
}

test_the_summary_has_the_time_of_the_warm_up() {
    local mode usual more warm
    for mode in "${modes[@]}"; do
        init quick "$mode" --save-series series.yaml
        usual=$(minutes '.*usually takes \([0-9hm]*\);.*') more=$(minutes '.*up to \([0-9hm]*\) longer.*')
        warm=$("$coalmine" sweep canary.yaml app.yaml series.yaml --runs 20 --error-rate 0 -o json | jq '.cells[0].durationSeconds.median / 60')
        [ "$warm" -le "$usual" ]
        sweeps ".rollback.p == 0 and (.durationSeconds.p90 / 60 | . > $warm and . <= $warm + $more)" \
            series.yaml --error-rate 0 --cold-pods 1m,30
        sweeps '.rollback.p == 1' series.yaml --error-rate 0.2 --slowdown 30 # the warm-up hides no errors
    done
}

test_written_out_queries_do_the_same() {
    local mode
    for mode in "${modes[@]}"; do
        init quick "$mode" --queries --save-series series.yaml
        equals "$(bound_of mean-duration)" 15
        says 'coalmine.dev/warm-up: 1m, duration, mean-duration'
        exits 0 "$coalmine" test canary.yaml app.yaml series.yaml
        sweeps '.rollback.p == 1' series.yaml --error-rate 0 --slowdown 7
        sweeps '.rollback.p == 0' series.yaml --error-rate 0 --cold-pods 1m,30
        audits '.falseRollbacks.p == 0 and (tostring | contains("metric mean-duration\",\"why") | not)' "${server_options[@]}" --since 2h "${until[@]}"
    done
}

# Its buckets suggest a mean of 50 ms.
test_every_command_takes_the_measured_mean() {
    init quick pods --save-series series.yaml
    grep -q 'mean: 3.0ms' series.yaml
    exits 0 "$coalmine" test canary.yaml app.yaml
    exits 0 "$coalmine" test canary.yaml app.yaml series.yaml
    audits '.falseRollbacks.byCause | (.usualLatency // 0) + (.slowMinutes // 0) == 0' series.yaml
}

# The share of the good releases of `exports` that a bound on the mean stops, counted request by request and without Coalmine.
# With gather=100, a slow request fails its check, and the third failed check rolls back. The last check waits for 300 requests
# since the last failure. Before any failure, it reads all requests again while it waits.
lost_by_each_request() { # BOUND
    awk -v bound="$1" 'BEGIN {
        srand(1)
        split("0.1 0.25 0.5", weights)
        for (run = 0; run < 2000; run++) {
            request = int(400 * rand())
            failures = n = has_waited = 0
            for (step = 1; failures < 3 && (step < 3 || n < 300);) {
                ms = 0
                for (last = request + 160; request < last; request++)
                    if (rand() < weights[step]) { n++; ms += request % 400 ? 5 : 29000 }
                if (ms > bound * (has_waited && !failures && n > 100 ? n : 100)) { failures++; n = 0 }
                else if (step < 3) step++
                else has_waited = 1
            }
            lost += failures == 3
        }
        print lost / run
    }'
}

test_rare_slow_requests_raise_the_bound() {
    init exports router
    [ "$(bound_of request-mean-duration)" -ge 370 ] # 29 s in 100 requests
    audits '.falseRollbacks.p <= 0.01' "${server_options[@]}" --since 1d "${until[@]}" --runs 1000
    sed -i "s/{max: $(bound_of request-mean-duration)}/{max: 180}/; /warm-up/d; /step-lengths/d; /judge[.]/d" canary.yaml
    sed -i 's|^  annotations:|&\n    coalmine.dev/judge.request-mean-duration: threshold gather=100|' canary.yaml
    # This bound is twice the usual mean, and stops far more good releases than the objective of 1%.
    audits ".falseRollbacks.p / $(lost_by_each_request 180) - 1 | fabs < 0.4" --history history.db --runs 20000
}

test_recurring_slow_periods_raise_the_bound_and_an_incident_does_not() {
    init hidden pods
    equals "$(bound_of request-mean-duration)" 40
    init batches pods
    [ "$(bound_of request-mean-duration)" -gt 95 ]
}

test_a_mean_that_is_too_high_right_now_is_a_warning() {
    init hidden pods
    sed -i s/hidden/sick/g app.yaml
    exits 1 "$coalmine" init app.yaml "${server_options[@]}"
    says 'its mean latency is 80 ms right now'
}

test_tune_raises_a_mean_that_is_too_low() {
    init batches pods
    sed -i "/name: request-mean-duration/,+1s/{max: [0-9]*}/{max: 60}/" canary.yaml
    audits '.falseRollbacks | .p > 0.1 and .p < 0.2 and .byCause.chance == 0' "${server_options[@]}" --since 2d "${until[@]}"
    exits 0 "$coalmine" tune canary.yaml app.yaml --history history.db --runs 200
    says 'request-mean-duration max: 60 → 120'
}

test_an_incident_that_only_the_mean_shows_is_replayed_and_saved() {
    local from
    from=$(date -u -d "@$((now - 7200))" +%FT%TZ)
    init hidden pods
    exits 3 "$coalmine" audit canary.yaml app.yaml "${server_options[@]}" --incident "$from" --runs 100 --save incident.yaml
    says 'request-mean-duration fails. Of healthy releases'
    grep -qE 'latency \(mean\) +20 ms +(7[5-9]|80) ms +40 ms' "$out" || fail "$(cat "$out")"
    exits 0 "$coalmine" test incident.yaml incident-healthy.yaml
    audits '.incident | .end == "recovery" and (.meanLatencyMs | .before < 21 and .during > 75 and .allowed == 40)' \
        --history history.db --incident "$from"
    sed -i 's/{max: 40}/{max: 90}/' canary.yaml
    exits 1 "$coalmine" test incident.yaml
    audits '.rollback.p == 0' --history history.db --incident "$from"
}

test_a_history_without_the_mean_says_what_refresh_adds() {
    init batches pods
    sed -i "/name: request-mean-duration/,+1s/{max: [0-9]*}/{max: 10}/" canary.yaml
    sed '/judge.request-mean-duration/d; /name: request-mean-duration/,+1d' canary.yaml >older.yaml
    exits 0 "$coalmine" audit older.yaml app.yaml "${server_options[@]}" --since 2d "${until[@]}" --runs 100
    audits '.falseRollbacks.p == 0 and (.notModelled | tostring | contains("--refresh"))' --history history.db
    audits '.falseRollbacks.p == 1' "${server_options[@]}" --since 2d "${until[@]}" --refresh
    exits 0 "$coalmine" audit older.yaml app.yaml --history history.db --runs 100
}

run_cases
