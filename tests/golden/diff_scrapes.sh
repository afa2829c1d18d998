#!/usr/bin/env bash
# `diff` gives a ✗ if the pods lose a scrape that a metric needs.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

books() { # [SED-SCRIPT]
    sed "${1-}" <<'END'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: books
  namespace: shop
  annotations: {coalmine.dev/series: http_requests_total}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: books}
  service: {port: 80, targetPort: http}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: books, namespace: shop}
spec:
  selector: {matchLabels: {app: books}}
  template:
    metadata:
      labels: {app: books}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "8080"}
    spec: {containers: [{name: app, image: "app:1", ports: [{name: http, containerPort: 8080}]}]}
END
}
plain='/prometheus.io/d' no_series='/coalmine.dev\/series/d'
monitor() { # KIND SPEC
    echo "--- {apiVersion: monitoring.coreos.com/v1, kind: $1, metadata: {name: books, namespace: shop}, spec: {$2}}"
}
pod_monitor() { monitor PodMonitor "selector: {matchLabels: {app: ${1-books}}}, podMetricsEndpoints: [{port: http}]"; }
with_template() { # TYPE QUERY [SED-SCRIPT]
    books "$no_series; s/name: request-success-rate,/name: own, templateRef: {name: own},/; ${3-}"
    echo "--- {apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: own, namespace: shop},"
    echo "  spec: {provider: {type: $1, address: 'http://metrics.test'}, query: '$2'}}"
}
is_lost() { # [WORDS]
    exits 1 "$coalmine" diff --exit-code --runs 50 old.yaml new.yaml
    grep "^✗ .*${1-gets the new pods scraped any more}" "$out"
}
is_fine() {
    exits 0 "$coalmine" diff --exit-code --runs 50 old.yaml new.yaml
    does_not_say ✗
}

test_an_annotation_that_is_switched_off_or_deleted_is_worse() {
    books >old.yaml
    books 's/"true"/"false"/' >new.yaml && is_lost
    books "$plain" >new.yaml && is_lost
    exits 1 "$coalmine" diff --exit-code --runs 50 old.yaml new.yaml -o json
    jq -e '.losses[0] | contains("scraped")' "$out"
}

test_a_port_must_change_in_both_places() {
    books >old.yaml
    books 's/"8080"/"9090"/' >new.yaml && is_lost 'no longer a port'
    books 's/Port: 8080/Port: 9090/' >new.yaml && is_lost 'no longer a port'
    books 's/8080/9090/' >new.yaml && is_fine
}

test_a_monitor_may_replace_the_annotation_but_must_stay() {
    books >old.yaml
    { books "$plain" && pod_monitor; } >new.yaml && is_fine
    mv new.yaml old.yaml
    books "$plain" >new.yaml && is_lost
    { books "$plain" && pod_monitor other; } >new.yaml && is_lost
}

test_a_deleted_service_monitor_is_worse() {
    books "$plain; s/targetPort: http/&, canary: {labels: {team: shop}}/" >new.yaml
    { cat new.yaml && monitor ServiceMonitor 'selector: {matchLabels: {team: shop}}, endpoints: [{port: http}]'; } >old.yaml
    is_lost
}

test_only_the_series_of_the_application_need_the_scrape() {
    local query
    books "$no_series" >old.yaml
    books "$no_series; $plain" >new.yaml && is_fine
    for query in istio_requests_total container_memory_working_set_bytes workload:istio_errors:rate1m orders_total; do
        with_template prometheus "sum($query{pod=~\"{{ pods }}\"})" >old.yaml
        sed "$plain" old.yaml >new.yaml
        if [ $query = orders_total ]; then is_lost; else is_fine; fi
    done
    with_template graphite orders >old.yaml
    sed "$plain" old.yaml >new.yaml && is_fine
}

test_files_that_cannot_show_a_scrape_lose_none() {
    books >old.yaml
    books '/^---/,$d' >new.yaml && is_fine
    books "$plain" >old.yaml
    books "$plain; s/app:1/app:2/" >new.yaml && is_fine
}

test_each_canary_is_compared_with_its_old_self() {
    { books && echo --- && books "$plain; s/books/till/"; } >old.yaml
    { books "$plain" && echo --- && books s/books/till/; } >new.yaml
    is_lost
    says shop/books
    does_not_say shop/till
    exits 0 "$coalmine" diff --exit-code old.yaml new.yaml --name till
}

run_cases
