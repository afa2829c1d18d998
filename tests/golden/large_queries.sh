#!/usr/bin/env bash
# `check` reports the queries that the operator refuses for their size (tests/unit/test_large_texts.c).
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

files() { # COUNT METRIC QUERY: a Canary with so many metrics, and a template
    local metrics='' i
    for ((i = 0; i < $1; i++)); do metrics+="{name: m$i, $2, thresholdRange: {max: 1}},"; done
    echo "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web}, spec: {provider: istio, service: {port: 80},
      targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, analysis: {interval: 1m, threshold: 1, stepWeights: [50], metrics: [$metrics]}}}
--- {apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: m},
      spec: {provider: {type: prometheus, address: 'http://prometheus:9090'}, query: '$3'}}" >all.yaml
}
repeat() { printf "$2%.0s" $(seq "$1"); } # COUNT TEXT
large="{{ range 200 }}$(repeat 1000 1){{ end }}" # 200,000 bytes

test_queries_that_are_too_large_together() {
    local metric
    for metric in 'templateRef: {name: m}' "query: '$large'"; do
        files 5 "$metric" "$large"
        exits 0 "$coalmine" check all.yaml
        does_not_say CM401
        files 6 "$metric" "$large"
        exits 0 "$coalmine" check all.yaml
        says 'over 1 MiB together'
        files 23 "$metric" "$large"
        exits 1 "$coalmine" check all.yaml
        says 'over 4 MiB together'
    done
}

test_variables_that_make_a_query_too_large() {
    local query metric
    query="{{ print$(repeat 60 ' variables.a') }}"
    for metric in 'templateRef: {name: m}' "query: '$query'"; do
        files 1 "$metric, templateVariables: {a: b}" "$query"
        exits 0 "$coalmine" check all.yaml
        files 1 "$metric, templateVariables: {a: $(repeat 20000 b)}" "$query"
        exits 1 "$coalmine" check all.yaml
        says 'the template does too much'
    done
}

run_cases
