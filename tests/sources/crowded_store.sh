#!/usr/bin/env bash
# `init`, `audit` and `metric` in a Prometheus that also holds sidecars, recording rules, other clusters and second scrapes.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
export KUBECONFIG=$work/none
now=$(date +%s)

counter() { # SERIES RPS [HOURS]: a rate of 0 gives the constant 1
    awk -v series="$1" -v rps="$2" -v from=$((now - ${3-2} * 3600)) -v now="$now" 'BEGIN {
        for (t = from; t < now + 900; t += t < now - 3600 ? 30 : 15) printf "%s %.2f %d\n", series, 1 + (t - from) * rps, t }'
}
pod() { echo "namespace=\"$1\",pod=\"${2-web}-5d4f8b7c9-x2k4p\""; } # NAMESPACE [DEPLOYMENT]
timed() { # STEM LABELS
    counter "$1_count{$2}" 20 && counter "$1_sum{$2}" 0.8
}
spring=http_server_requests_seconds usual=http_request_duration_seconds
{
    for ns in container policy dapr rule; do timed $spring "$(pod $ns),container=\"app\",uri=\"/cart\",status=\"200\""; done
    timed $usual "$(pod container),container=\"auth\",path=\"/check\",code=\"200\""
    timed $usual "$(pod policy),handler=\"v1/data\",code=\"200\""
    counter "dapr_http_server_request_count{$(pod dapr),path=\"/v1.0/state\",status=\"200\"}" 15
    counter "app:http_server_requests:rate5m{$(pod rule),uri=\"/cart\",status=\"200\"}" 0.01
    counter "http_requests_total{$(pod untimed),container=\"app\",path=\"/cart\",code=\"200\"}" 20
    for ns in untimed exporter; do timed $usual "$(pod $ns),container=\"auth\",path=\"/check\",code=\"200\""; done
    for name in http_requests_total shop_responses_total checkouts_total; do counter "$name{$(pod several web-primary),path=\"/cart\",status=\"200\"}" 20; done
    requests() { counter "http_requests_total{$1,status=\"200\"}" "$2" "${3-26}"; } # LABELS RPS [HOURS]
    scraped() { requests "$1" 2 && counter "up{$1}" 0 26; }                        # LABELS
    requests "$(pod clusters web-primary),cluster=\"prod\"" 2 && requests "$(pod clusters),cluster=\"staging\"" 30 2
    for name in web web-primary; do scraped "$(pod services web-primary),job=\"$name\",service=\"$name\",instance=\"a\""; done
    for name in 0 1; do scraped "$(pod replicas web-primary),job=\"pods\",prometheus_replica=\"$name\",instance=\"b\""; done
    for name in p q; do scraped "$(pod two-pods web-primary | sed "s/p\"$/$name\"/"),job=\"pods\",instance=\"$name\""; done
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"

application() { # The sidecar comes first.
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 4, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
  spec: {containers: [{name: auth, image: 'auth:1'}, {name: app, image: 'app:1', ports: [{name: http, containerPort: 8080}]}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{name: http, port: 80, targetPort: http}]}}
END
}
canary() { # NAMESPACE SERIES
    cat >canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: web
  namespace: $1
  annotations:
    coalmine.dev/series: $2
    coalmine.dev/weight-by: pods
    coalmine.dev/replicas: "4"
    coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=30m
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80, targetPort: http}
  analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50], metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]}
END
}
init() { exits 0 "$coalmine" init app.yaml -n "$1" --prometheus "http://$address" "${@:2}"; } # NAMESPACE [FILE]

test_init_takes_the_counter_of_the_application() {
    application
    for ns in container policy dapr rule; do
        init $ns
        says "${spring}_count of the application"
    done
}
test_init_does_not_time_the_requests_with_a_histogram_of_a_sidecar() {
    application
    init untimed
    says 'http_requests_total of the application'
    does_not_say $usual
}
test_init_takes_the_counter_of_a_sidecar_if_there_is_no_other() {
    application
    init exporter
    says "${usual}_count of a sidecar"
}
test_a_refit_keeps_its_counter_while_that_has_data() {
    application
    for name in shop_responses_total checkouts_total; do
        canary several $name
        init several canary.yaml
        grep "coalmine.dev/series: $name" "$out"
    done
    canary several old_requests_total
    init several canary.yaml
    grep 'coalmine.dev/series: http_requests_total' "$out"
}

audit() { exits "$1" "$coalmine" audit canary.yaml --prometheus "http://$address" --since 2d --runs 100 --max-false-rollbacks 100% "${@:2}"; } # CODE [OPTION]...
metric() { exits "$1" "$coalmine" metric --canary canary.yaml --prometheus "http://$address"; }                                             # CODE
requests_a_second() { jq '.canaries[0].history | .requests / .secondsWithData | round' "$out"; }

test_a_query_that_mixes_clusters_is_not_fine_until_it_selects_one() {
    canary clusters http_requests_total
    echo "  metricsServer: http://$address" >>canary.yaml
    metric 0
    says 'mixes several clusters of this store (cluster: prod, staging)'
    audit 1
    says 'only.cluster=NAME'
    exits 0 "$coalmine" audit canary.yaml --history history.db --runs 100 -o json
    jq -e '.canaries[0].fine == false' "$out"
    audit 0 --metrics-label 'cluster=*' --refresh
    canary clusters 'http_requests_total only.cluster=prod'
    metric 1 # no release is running
    does_not_say mixes
    audit 0
    does_not_say mixes
}
test_an_own_query_is_told_to_select_a_cluster() {
    canary clusters http_requests_total
    sed -i "s/{name: request-success-rate,/{name: rate, query: 'sum(rate(http_requests_total{namespace=\"clusters\"}[1m]))',/; /judge/d" canary.yaml
    metric 1
    says 'add cluster="NAME" to each of its selectors'
}
test_requests_that_are_scraped_twice_count_once() {
    for ns in services replicas; do
        canary $ns http_requests_total
        audit 1
        says 'its pods are scraped twice'
        says 'request-success-rate counts each request twice'
        audit 1 -o json
        equals "$(requests_a_second)" 2
        metric 1
        says 'its pods are scraped twice'
    done
}
test_a_ratio_without_gather_is_fine_under_a_double_scrape() {
    canary services http_requests_total
    sed -i '/judge/d; s/threshold: 3/threshold: 2/' canary.yaml
    audit 0
    says 'its pods are scraped twice'
}
test_a_selector_that_picks_one_scrape_has_no_double_scrape() {
    canary replicas 'http_requests_total only.prometheus_replica=0'
    audit 0
    does_not_say twice
    metric 1
    does_not_say twice
}
test_two_pods_are_no_double_scrape() {
    canary two-pods http_requests_total
    audit 0 -o json
    does_not_say twice
    equals "$(requests_a_second)" 4
}

run_cases
