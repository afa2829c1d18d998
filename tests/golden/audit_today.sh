#!/usr/bin/env bash
# `audit` and `tune` blame only what is true today, in a real Prometheus.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(($(date +%s) / 60 * 60))

counter() { # SERIES RPS [FROM [UNTIL]]: in hours before now
    awk -v series="$1" -v rps="$2" -v from=$((now - ${3-26} * 3600)) -v to=$((now - ${4-0} * 3600)) 'BEGIN {
        for (t = from + 7; t < to; t += 30) printf "%s %d %d\n", series, 1 + (t - from) * rps, t }'
}
pod() { echo "namespace=\"$1\",pod=\"${2-web-primary}-5d4f8b7c9-x2k4p\",instance=\"$1${2-}\""; } # NAMESPACE [DEPLOYMENT]
scraped() { counter "http_requests_total{$1,status=\"200\"}" 40 "${@:2}" && counter "up{$1}" 0 "${@:2}"; } # LABELS [FROM [UNTIL]]
bucket() { counter "http_duration_seconds_bucket{$(pod buckets),status=\"200\",le=\"$1\"}" "${@:2}"; } # LE RPS [FROM]
spell() { # NAMESPACE LE [FROM [UNTIL]]: requests take under 0.1s, but over 0.5s from 20 to 14 hours ago
    counter "http_duration_seconds_bucket{$(pod "$1"),status=\"200\",le=\"$2\"}" 0 "${@:3}" |
        awk -v le="$2" -v now=$now '{ slow = le ~ /^0/ && $3 > now - 20 * 3600 && $3 < now - 14 * 3600
            print $1, n += slow ? 0 : 1200, $3 }'
}
{
    scraped "$(pod clusters),cluster=\"eu\"" && scraped "$(pod clusters),cluster=\"us\""
    scraped "$(pod ended),job=\"web\"" && scraped "$(pod ended),job=\"pods\"" 26 10
    for name in web web-primary; do scraped "$(pod primary),job=\"$name\",service=\"$name\""; done
    scraped "$(pod jobs),job=\"web\",service=\"web-primary\"" && scraped "$(pod jobs),job=\"pods\""
    scraped "$(pod release),job=\"pods\""
    for name in pods web-canary; do scraped "$(pod release web),job=\"$name\"" 1; done
    scraped "$(pod buckets)"
    bucket 0.1 10 && bucket 0.25 40 10 && bucket 1 40 && bucket +Inf 40
    for ns in added replaced; do scraped "$(pod $ns)" && spell $ns 0.25 10 && spell $ns 1 && spell $ns +Inf; done
    spell added 0.1 && spell replaced 0.5 26 10
    echo '# EOF'
} >"$work/samples"
serve_past "$work/samples"

canary() { # NAMESPACE [MAX_MS]
    cat >canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: web
  namespace: $1
  annotations:
    coalmine.dev/series: http_requests_total ${2:+duration=http_duration_seconds}
    coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=30m
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
    - {name: request-success-rate, thresholdRange: {min: 99}}
END
    [ -z "${2-}" ] || echo "    - {name: request-duration, thresholdRange: {max: $2}}" >>canary.yaml
}
asks() { # CODE COMMAND [OPTION]...
    exits "$1" "$coalmine" "$2" canary.yaml --prometheus "http://$address" --since 25h \
        --until "$(date -ud "@$((now - 120))" +%FT%TZ)" --runs 100 --catch 20% "${@:3}"
}
requests_a_second() { jq '.canaries[0].history | .requests / .secondsWithData | round' "$out"; }

test_metrics_label_narrows_the_history() {
    canary clusters
    asks 0 audit -o json
    says 'all clusters in a store of several (cluster: eu, us)'
    equals "$(requests_a_second)" 80
    exits 0 "$coalmine" audit canary.yaml --history history.db --runs 100 --metrics-label cluster=eu -o json
    says 'the history was fetched without it'
    asks 0 audit -o json --metrics-label cluster=eu
    equals "$(requests_a_second)" 40
    asks 0 tune --metrics-label cluster=eu
    says '0 fetched, 1 already there'
}
test_mixed_clusters_are_a_mistake_in_the_server_that_the_canary_names() {
    canary clusters
    echo "  metricsServer: http://$address/" >>canary.yaml
    asks 1 audit --metrics-label cluster=eu
    says 'mixes several clusters'
    asks 1 tune
    exits 0 "$coalmine" tune canary.yaml --history history.db --runs 100 --catch 20% --metrics-label 'cluster=*'
}
test_a_double_scrape_that_spares_the_new_version_fails_no_budget() {
    for ns in ended primary; do
        canary $ns
        asks 0 audit -o json
        says 'a new version has none today'
        equals "$(requests_a_second)" 40
    done
}
test_a_double_scrape_of_the_new_version_is_a_mistake() {
    for ns in jobs release; do
        canary $ns
        asks 1 audit
        says 'counts each request twice'
    done
}
test_a_double_scrape_in_an_older_history_is_still_a_mistake() {
    canary ended
    gunzip <"$root/tests/golden/stored/scraped-twice-0.15.1.db.gz" >old.db
    exits 1 "$coalmine" audit canary.yaml --history old.db --runs 100 --catch 20%
    says 'counts each request twice'
}
test_an_added_bucket_changes_no_verdict() {
    canary buckets 250
    asks 0 audit -o json
    equals "$(jq -c '.canaries[0] | [.fine, .falseRollbacks.p]' "$out")" '[true,0]'
    canary buckets 150
    asks 1 audit
}
test_new_buckets_hide_no_slow_period() {
    for ns in added replaced; do
        canary $ns 400
        asks 1 audit -o json
        equals "$(jq '.canaries[0].falseRollbacks.p | . > 0.1 and . < 0.4' "$out")" true # 6 of 25 hours
    done
}
test_a_bound_at_the_highest_bucket_fails_the_budget() {
    canary buckets 1000
    for command in audit tune; do
        asks 1 $command
        says 'Mistake: the highest bucket ends at 1000 ms'
        does_not_say '✓'
    done
}
test_a_load_test_that_misses_the_canary_fails_the_budget() {
    canary ended
    echo "    webhooks: [{name: load, url: 'http://tester/', metadata: {cmd: 'hey -z 1m -q 1 http://web-canary.ended:81/'}}]" >>canary.yaml
    asks 1 audit
    says 'load test load misses the canary'
}

run_cases
