#!/usr/bin/env bash
# `audit` and `init` count each error once, although rate() misses the first sample of each series.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(($(date +%s) / 60 * 60))
at() { date -u -d "@$((now + 60 * $1))" +%FT%TZ; } # MINUTES from now

# pods NAMESPACE REPLICA_SET FROM TO RPS ERRORS: four pods serve random requests between these minutes, and add them to $work/truth.
# Requests are spread over $routes (10). A series begins with its first request, or with zero=1 at 0.
# With subtract=1, the collector drops the first sample of a series, and subtracts it from the others.
# Scrapes come every $scrape (15) seconds, but not while $gap is true. They add the labels $labels. Both are expressions of awk in `m`, the minute.
pods() {
    awk -v ns="$1" -v set="$2" -v from="$3" -v to="$4" -v rps="$5" -v errors="$6" -v now="$now" -v truth="$work/truth" \
        -v routes="${routes:-10}" -v zero="${zero:-0}" -v subtract="${subtract:-0}" -v scrape="${scrape:-15}" -v seed="${seed:-$((1000 + $3))}" '
        function random() { return (seed = seed * 48271 % 2147483647) / 2147483647 }
        BEGIN {
            seed = (seed * seed * 7919 + 104729) % 2147483647
            for (pod = 0; pod < 4; pod++) {
                for (r = 0; r < 2 * routes; r++) count[r] = first[r] = 0
                next_s = 60 * from - log(random()) * 4 / rps
                for (s = 60 * from - 1 - int(random() * (scrape - 1)); s < 60 * to; s += scrape) {
                    for (m = s / 60; next_s < s; next_s -= log(random()) * 4 / rps) {
                        r = int(random() * routes)
                        count[r += random() < errors ? routes : 0]++
                        if (m < 0) { requests++; failed += r >= routes }
                    }
                    for (r = 0; r < 2 * routes; r++)
                        if (subtract && count[r] && !first[r])
                            first[r] = count[r]
                        else if ((count[r] || zero) && !('"${gap:-0}"'))
                            printf "http_requests_total{namespace=\"%s\",pod=\"web-%s-x2k4%s\",path=\"/r%d\",code=\"%d\"%s} %d %d\n",
                                ns, set, substr("pqrs", pod + 1, 1), r % routes, r < routes ? 200 : 500, '"${labels:-\"\"}"', count[r] - first[r], now + s
                }
            }
            print ns, requests + 0, failed + 0 >>truth
        }'
}
deployed_hourly() { # NAMESPACE HOURS RPS ERRORS
    for ((hour = -$2; hour < 0; hour++)); do
        pods "$1" "5d4f8b7$(tr 0-9 456789bcdf <<<$((100 + hour)))" $((60 * hour)) $((hour < -1 ? 60 * hour + 60 : 30)) "$3" "$4"
    done
}
incident() { # NAMESPACE: a version with 3% errors serves for a quarter of an hour
    pods "$1" 5d4f8b7c9 -180 -90 10 0
    pods "$1" 7f9c5b6d4 -90 -75 10 0.03
    pods "$1" 86c4d5f7b -75 30 10 0
}
releases=100
{
    routes=20 incident routes
    routes=20 zero=1 incident zero
    routes=20 subtract=1 incident subtracted
    # The versions before and after it fail now and then, on one route.
    routes=1 pods flaky 5d4f8b7c9 -180 -90 10 0.003
    routes=20 pods flaky 7f9c5b6d4 -90 -75 10 0.03
    routes=1 pods flaky 86c4d5f7b -75 30 10 0.003
    # The same version as a canary with a quarter of the traffic. It fails the share that the incident happened to have.
    share=$(awk '$1 == "routes" && $3 > 0 { print $3 / $2 }' "$work/truth")
    for ((release = 1; release <= releases; release++)); do
        routes=20 seed=$release pods released "$release" -20 -13 2.5 "$share"
        routes=20 seed=$release subtract=1 pods released-subtracted "$release" -20 -13 2.5 "$share"
    done
    scrape=30 deployed_hourly hourly 6 1 0.006
    scrape=30 zero=1 routes=2 deployed_hourly hourly-zero 6 5 0.004
    # Old series appear as new ones.
    scrape=30 labels='(m < -60 ? "" : ",team=\"a\"")' pods relabelled 5d4f8b7c9 -360 30 2 0.004
    scrape=30 gap='m > -120 && m < -60' pods gap 5d4f8b7c9 -360 30 2 0.004
    scrape=30 gap='m < -120' pods retention 5d4f8b7c9 -360 30 2 0.004
    # A service that is deployed all day, except on a day in the middle.
    for day in -78 -26; do
        for ((hour = day; hour < day + 26; hour += 2)); do
            scrape=120 pods holiday "5d4f8b7$(tr 0-9 456789bcdf <<<$((100 + hour)))" $((60 * hour)) $((hour < -2 ? 60 * hour + 120 : 30)) 0.5 0.007
        done
    done
    scrape=120 pods holiday 7f9c5b6d4 $((-52 * 60)) $((-26 * 60)) 0.5 0.007
    scrape=30 routes=1 pods week 5d4f8b7c9 $((-7 * 24 * 60)) 30 0.2 0.01
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"
fetch=(--prometheus "http://$address")

files() { # NAMESPACE FORM: the Canary counts with `rate`, or with the annotation `series`
    local selector='http_requests_total{namespace="{{ namespace }}",pod=~"{{ pods }}"' annotations='' metric='name: success, templateRef: {name: success}'
    [ "$2" = rate ] || annotations='coalmine.dev/series: http_requests_total status=code' metric='name: request-success-rate'
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: $1}, spec: {replicas: 4, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}}}}
END
    cat >canary.yaml <<END
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: $1, annotations: {$annotations}},
  spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 8080},
    analysis: {interval: 1m, threshold: 2, stepWeights: [23, 24, 25, 26, 27], metrics: [{$metric, interval: 2m, thresholdRange: {min: 99}}]}}}
---
{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: success, namespace: $1}, spec: {provider: {type: prometheus, address: "http://prometheus:9090"},
  query: '100 * (sum(rate($selector,code!~"5.."}[{{ interval }}])) or vector(0)) / sum(rate($selector}[{{ interval }}]))'}}
END
}
run() { # OPTION...: the text, with its lines joined, is then in $out, and the JSON of the Canary in `json`
    local command=("$coalmine" audit app.yaml canary.yaml "$@")
    "${command[@]}" -o json >all.json || [ $? = 1 ] || fail "$(cat all.json)"
    jq '.canaries[0]' all.json >json
    "${command[@]}" >text 2>&1 || [ $? = 1 ]
    tr -s ' \n' ' ' <text >"$out"
    : >"$err"
}
audit() { run --runs 200 --since 7h --until "$(at 0)" "$@"; }
replay() { run --runs 1000 --incident "$(at -90)..15m" "$@"; }
has() { jq -e "$1" json >/dev/null || fail "not $1 in:"$'\n'"$(cat json)"; }
true_failures() { awk -v ns="$1" '$1 == ns { n += $3 } END { print n }' "$work/truth"; }
true_percent() { awk -v ns="$1" '$1 == ns { all += $2; n += $3 } END { print 100 * n / all }' "$work/truth"; }
saved_percent() { sed -n 's/^  errors: \(.*\)%$/\1/p' series.yaml; }
is() { jq -ne "$1" >/dev/null || fail "not $1"; }

# rolled_back_by EXPRESSION NAMESPACE: print the share of the recorded releases in which that expression of SERIES fails two of six checks.
rolled_back_by() {
    local all="http_requests_total{namespace=\"$2\"" by="label_replace($1"', "release", "$1", "pod", "web-(.*)-.*")'
    curl -fs --noproxy '*' "http://$address/api/v1/query_range" -d "start=$(at -19)" -d "end=$(at -14)" -d step=60 --data-urlencode \
        "query=sum by (release) (${by//SERIES/$all,code=\"200\"\}}) / sum by (release) (${by//SERIES/$all\}}) >= 0.99" |
        jq "($releases - ([.data.result[] | select(.values | length >= 5)] | length)) / $releases"
}
rolled_back_by_rate() { rolled_back_by 'rate(SERIES[2m])' "${1:-released}"; }
serve_by_victoria() { # NAMESPACES: $address and $fetch then name a VictoriaMetrics with the samples that match this pattern
    address=127.0.0.1:$("$root/tests/cluster/free_port")
    victoria-metrics -storageDataPath=victoria -httpListenAddr="$address" >victoria.log 2>&1 &
    # shellcheck disable=SC2064 # this process
    trap "kill $!; wait $!" EXIT
    exits 0 curl -fs --noproxy '*' --retry 30 --retry-delay 1 --retry-all-errors "http://$address/health"
    { grep -E "namespace=\"($1)\"" "$work/history" && echo "imported 1 $((now - 60))"; } | sed 's/$/000/' |
        curl -fs --noproxy '*' --data-binary @- "http://$address/api/v1/import/prometheus"
    for _ in {1..100}; do
        curl -fs --noproxy '*' "http://$address/internal/force_flush" "http://$address/api/v1/query?nocache=1&query=imported&time=$((now - 60))" | grep -q imported && break
        sleep 0.3
    done
    fetch=(--prometheus "http://$address")
}
refuse() { # STATUS TEXT: $fetch then names a store that refuses the queries with that text
    local port
    port=$("$root/tests/cluster/free_port")
    "$root/tests/support/refusing_store.py" "$port" "$address" "$1" "$2" &
    # shellcheck disable=SC2064 # this process
    trap "kill $!" EXIT
    exits 0 curl -fs --noproxy '*' --retry 30 --retry-delay 1 --retry-all-errors "http://127.0.0.1:$port/-/ready"
    fetch=(--prometheus "http://127.0.0.1:$port")
}

test_audit_finds_the_errors_of_new_series() {
    files hourly series
    audit "${fetch[@]}"
    has ".history.failed / $(true_failures hourly) | . > 0.9 and . < 1.1"
    has '.notModelled == null'
}
test_the_history_of_a_rate_is_a_rate() {
    files hourly rate
    audit "${fetch[@]}"
    has ".history.failed < $(true_failures hourly) / 2"
}
test_init_finds_the_errors_of_new_series() {
    files hourly series
    exits 0 "$coalmine" init app.yaml "${fetch[@]}" --save-series series.yaml
    is "$(saved_percent) / $(true_percent hourly) | . > 0.85 and . < 1.15"
    does_not_say refused
}
test_the_past_of_a_series_is_no_new_traffic() {
    for ns in relabelled gap retention; do
        files $ns series
        audit "${fetch[@]}"
        has '.history | .requests / .secondsWithData - 2 | fabs < 0.1'
        rm -f series.yaml
        exits 0 "$coalmine" init app.yaml "${fetch[@]}" --save-series series.yaml
        is "$(saved_percent) / $(true_percent $ns) | . > 0.7 and . < 1.3"
    done
}
test_an_incident_has_the_chance_of_the_canarys_own_query() {
    local chance
    chance=$(rolled_back_by_rate)
    is "$chance > 0.05 and $chance < 0.5"
    files routes rate
    replay "${fetch[@]}"
    echo "# rolled back: $chance of the recorded releases, and $(jq .rollback.p json) of the replays" >&3
    has "(.rollback.p - $chance | fabs) < 0.1 and (.incident.during.failed / $(true_failures routes) - 1 | fabs) < 0.1"
    says 'rate() misses the first error'
    says 'the built-in request-success-rate misses none'
    has '.firstErrors.caughtWithoutLoss > 0.95'
    files routes series
    replay "${fetch[@]}"
    has '.stopped and .firstErrors == null'
    does_not_say 'rate()'
}
test_the_errors_of_other_versions_do_not_change_the_chance() {
    files flaky rate
    replay "${fetch[@]}"
    has "(.rollback.p - $(rolled_back_by_rate) | fabs) < 0.1"
    has '.firstErrors.seriesPerPod | . >= 17 and . <= 23'
}
test_the_time_of_the_alert_gives_the_same_chance() {
    files routes rate
    replay "${fetch[@]}"
    cp json of_deploy
    run --runs 1000 --incident "$(at -79)" "${fetch[@]}" --history other.db
    has "(.rollback.p - $(jq .rollback.p of_deploy) | fabs) < 0.05"
}
test_series_that_begin_at_zero_lose_nothing() {
    files zero rate
    replay "${fetch[@]}"
    has '.stopped'
    does_not_say 'rate()'
    # With 0.4% errors, 150 requests break the bound in one check of eight.
    files hourly-zero rate
    audit "${fetch[@]}"
    has '.falseRollbacks.p > 0.1'
    exits 0 "$coalmine" sweep app.yaml canary.yaml --history history.db --error-rate 0 --runs 1000 -o json
    has "(.falseRollbacks.p - $(jq '.cells[0].rollback.p' "$out") | fabs) < 0.08"
}
test_the_rate_of_victoriametrics_loses_first_errors_too() {
    serve_by_victoria 'routes|released|relabelled'
    files routes rate
    replay "${fetch[@]}"
    has "(.rollback.p - $(rolled_back_by_rate) | fabs) < 0.15 and (.incident.during.failed / $(true_failures routes) - 1 | fabs) < 0.1"
    says 'the built-in request-success-rate misses none'
    sed -i 's/rate(/increase(/g' canary.yaml
    replay "${fetch[@]}" --refresh
    has '.stopped and .firstErrors == null'
    files routes series
    replay "${fetch[@]}" --refresh
    has '.stopped and .firstErrors == null'
    files relabelled series
    audit "${fetch[@]}"
    has ".history.failed / $(true_failures relabelled) | . > 0.9 and . < 1.1"
}
test_a_collector_that_subtracts_first_samples_hides_errors_from_every_query() {
    local last='last_over_time(SERIES[2m])'
    local -A chance=([rate]=$(rolled_back_by_rate released-subtracted)
        [series]=$(rolled_back_by "($last - last_over_time(SERIES[2m] offset 2m) >= 0 or $last)" released-subtracted))
    for form in rate series; do
        files subtracted $form
        replay "${fetch[@]}" --refresh
        echo "# subtracted, $form: ${chance[$form]} of the recorded releases, and $(jq .rollback.p json) of the replays" >&3
        has "(.rollback.p - ${chance[$form]} | fabs) < 0.15 and (.incident.during.failed / $(true_failures subtracted) - 1 | fabs) < 0.15"
        says 'your collector drops the first sample'
        does_not_say coalmine.dev/series
        replay --history history.db
        says 'your collector drops the first sample'
    done
}
test_a_saved_test_that_stops_more_than_the_canary_names_rate() {
    files routes rate
    exits 1 "$coalmine" audit app.yaml canary.yaml "${fetch[@]}" --runs 200 --incident "$(at -90)..15m" --save tests/incident.yaml
    says 'a passing test'
    grep 'warning: the test stops more than the Canary does.*rate().*built-in request-success-rate' "$err"
    does_not_say 'without chance'
}
test_a_history_without_first_errors_does_not_lose_them_again() {
    files routes rate
    audit "${fetch[@]}"
    replay --history history.db
    has ".incident.during.failed < 0.8 * $(true_failures routes) and .rollback.p > 0.5"
    says 'the history was fetched with rate() alone; --prometheus with --refresh'
}
test_a_history_of_a_rate_is_fetched_again_once_the_canary_counts() {
    files hourly rate
    audit "${fetch[@]}"
    cp json of_rate
    sed -i 's/rate(\([^[]*\)\[{{ interval }}\])/(last_over_time(\1[{{ interval }}]) - last_over_time(\1[5m] offset {{ interval }}) >= 0 or last_over_time(\1[{{ interval }}]))/g' canary.yaml
    exits 0 "$coalmine" audit app.yaml canary.yaml --runs 200 --history history.db -o json
    says 'the history was fetched with rate() alone'
    audit "${fetch[@]}"
    has ".history.failed > 2 * $(jq .history.failed of_rate) and .notModelled == null"
}
forget_first_errors() { sqlite3 history.db "DELETE FROM history_notes WHERE queries LIKE 'first errors%'"; }
test_an_older_history_gives_no_figure_that_depends_on_first_errors() {
    local p
    files hourly-zero rate
    audit "${fetch[@]}"
    p=$(jq .falseRollbacks.p json)
    forget_first_errors
    for source in --history=history.db "--prometheus=http://$address"; do # the server is not asked again
        if [[ $source == --history* ]]; then run --runs 200 "$source"; else audit "$source"; fi
        has ".falseRollbacks | .p == null and .low < $p / 2 and (.high - $p | fabs) < 0.1"
        says '% to '
        says 'which this older history does not record; --prometheus with --refresh'
    done
    audit "${fetch[@]}" --refresh
    has ".falseRollbacks.p == $p and .uncertain == null"
}
older=(--history history.db --runs 200)
fetch_older_history() {
    files hourly-zero rate
    audit "${fetch[@]}"
    forget_first_errors
}
test_sweep_and_mutate_mark_what_an_older_history_leaves_open() {
    fetch_older_history
    for command in sweep mutate; do
        "$coalmine" $command app.yaml canary.yaml "${older[@]}" >text || [ $command$? = mutate1 ]
        head -1 text | grep -F '? The figures are not known.'
        "$coalmine" $command app.yaml canary.yaml "${older[@]}" --output=json >json || [ $command$? = mutate1 ]
        has '(.cells // .faults | length > 0) and (.notKnown | test("% to .*--refresh"))'
    done
    exits 0 "$coalmine" sweep app.yaml canary.yaml "${older[@]}" --db sweep.db
    sqlite3 sweep.db 'SELECT caveat FROM sweeps' | grep 'not known'
    # Half of the requests fail either way. With the looser bound, the usual errors stop no release.
    exits 0 "$coalmine" sweep app.yaml canary.yaml "${older[@]}" --error-rate 0.5
    does_not_say 'not known'
    sed -i 's/min: 99/min: 80/' canary.yaml
    exits 0 "$coalmine" sweep app.yaml canary.yaml "${older[@]}" --error-rate 0
    does_not_say 'not known'
    exits 0 "$coalmine" sweep app.yaml canary.yaml "${older[@]}" --error-rate 0 --set 'analysis.metrics[0].thresholdRange.min=80,99'
    says 'not known'
}
test_diff_doubts_only_what_an_older_history_leaves_open() {
    fetch_older_history
    for edit in 's/min: 99/min: 99.9/' 's/threshold: 2/threshold: 1/'; do
        sed "$edit" canary.yaml >edited.yaml
        exits 0 "$coalmine" diff canary.yaml edited.yaml "${older[@]}"
        says '? The old figures are not known.'
        says --refresh
        does_not_say ✓
        does_not_say '✗ **Worse'
    done
    exits 0 "$coalmine" diff canary.yaml edited.yaml "${older[@]}" -o json
    jq -e '.notKnown and .a.sweep.notKnown' "$out"
    # 5% errors are stopped either way, and a check later than before.
    sed 's/threshold: 2/threshold: 3/' canary.yaml >edited.yaml
    exits 1 "$coalmine" diff canary.yaml edited.yaml "${older[@]}" --exit-code
    says '✗ **Worse:** a version with 5% errors'
    sed 's/min: 99/min: 98/' canary.yaml >edited.yaml
    exits 1 "$coalmine" diff canary.yaml edited.yaml "${older[@]}" --exit-code
    says '✗ **Worse'
    says 'allows more than before'
}
test_tune_writes_no_advice_that_an_older_history_leaves_open() {
    files week series
    run --runs 200 --since 2d --until "$(at 0)" "${fetch[@]}"
    forget_first_errors
    cp canary.yaml before.yaml
    older+=(--comply counted-requests) # with plain bounds, there is advice for this service
    "$coalmine" tune app.yaml canary.yaml "${older[@]}" --output=json >json || [ $? = 1 ]
    has '.advice != null and .diff == "" and (.notKnown | test("% to .*--refresh"))'
    exits 3 "$coalmine" tune app.yaml canary.yaml "${older[@]}" --write
    says '# ? The figures are not known.'
    says 'Recommended:'
    cmp canary.yaml before.yaml
}
test_an_older_history_gives_no_verdict_that_depends_on_first_errors() {
    local command=("$coalmine" audit app.yaml canary.yaml --history history.db --runs 200 --max-false-rollbacks 30% --catch 50%@50%)
    files week series
    run --runs 200 --since 2d --until "$(at 0)" "${fetch[@]}"
    exits 0 "${command[@]}"
    forget_first_errors
    exits 3 "${command[@]}"
    says '1 Canary needs a newer history.'
    exits 0 "$coalmine" sweep app.yaml canary.yaml --history history.db --runs 200 --error-rate 0
    says '? The figures are not known.'
    exits 3 "${command[@]}" -o json
    jq -e '.uncertain == 1 and (.canaries[0] | .fine == null and .advice == null and .history.requests > 0)' "$out"
}
test_a_refresh_keeps_a_period_that_the_server_has_dropped() {
    files hourly series
    audit "${fetch[@]}"
    cp json kept
    # The server has only the last two hours of `retention`, and nothing of `gone`.
    for name in hourly:retention retention:gone; do
        for table in histories history_notes; do
            sqlite3 history.db "UPDATE $table SET canary = replace(canary, '${name%:*}', '${name#*:}'), queries = replace(queries, '${name%:*}', '${name#*:}')"
        done
        files "${name#*:}" series
        audit "${fetch[@]}" --refresh
        says 'the server has less of this period than history.db'
        run --runs 200 --history history.db
        has ".history == $(jq .history kept)"
    done
}
test_audit_goes_on_without_a_refused_query() {
    refuse 422 min_over_time
    files hourly series
    audit "${fetch[@]}"
    says 'the first error of each new series is not modelled, because the store refused a query: the server answers 422: too many samples'
    has ".history | .secondsWithData > 5.9 * 3600 and .failed > 0"
    run --runs 200 --history history.db
    says 'the store refused a query'
    files hourly rate
    audit "${fetch[@]}"
    says 'the store refused a query'
    files routes rate
    replay "${fetch[@]}"
    says 'Not replayed: the first error of each new series (the store refused a query'
    has '.rollback.p > 0.5'
}
test_a_refusal_for_one_version_loses_no_error_twice() {
    refuse 422 '7f9c5b6d4-[0-9a-z]{5}"}[300s]'
    files routes rate
    replay "${fetch[@]}"
    says 'the store refused a query'
    has ".incident.during.failed < 0.8 * $(true_failures routes) and .rollback.p > 0.5 and .firstErrors == null"
}
test_init_goes_on_without_a_refused_query_and_keeps_its_week() {
    refuse 500 min_over_time
    files holiday series
    exits 0 "$coalmine" init app.yaml "${fetch[@]}" --save-series series.yaml
    says 'Prometheus refused the query for those'
    says 'status 500: too many samples'
    says '3 days'
    does_not_say 'longer query'
    [ "$(grep -c '^ *- \[20' series.yaml)" -ge 78 ]
    cp "$out" canary.yaml
    exits 0 "$coalmine" init app.yaml canary.yaml "${fetch[@]}"
    says 'Prometheus refused the query for those'
}
test_a_day_without_deploys_is_no_outage() {
    files holiday series
    exits 0 "$coalmine" init app.yaml canary.yaml "${fetch[@]}"
    says 'min: 99 → 98 (looser)'
}

# reads_at_most TIMES LABEL COMMAND...: with the queries for first errors, it reads at most so many times the samples of its other queries.
reads_at_most() {
    local before times
    before=$(wc -l <"$work/queries")
    "${@:3}" >/dev/null || [ $? = 1 ]
    times=$(tail -n "+$((before + 1))" "$work/queries" | jq -s 'def samples: map(.stats.samples.totalQueryableSamples) | add;
        10 * samples / (map(select(.params.query | contains("min_over_time") | not)) | samples) | round / 10')
    echo "# $2 reads $times times the samples" >&3
    is "$times > 1 and $times <= $1"
}
test_the_added_queries_read_as_many_samples_as_the_manual_says() {
    local week=("$coalmine" audit app.yaml canary.yaml "${fetch[@]}" --since 7d --until "$(at 0)" --runs 100 --refresh)
    files week series
    reads_at_most 9 'audit with coalmine.dev/series' "${week[@]}"
    reads_at_most 4 init "$coalmine" init app.yaml "${fetch[@]}"
    files week rate
    reads_at_most 1.5 'audit with rate()' "${week[@]}"
}

if ! command -v victoria-metrics >/dev/null; then
    echo 'left out: the case that needs victoria-metrics'
    unset -f test_the_rate_of_victoriametrics_loses_first_errors_too
fi
run_cases 3>&1
