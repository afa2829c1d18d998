#!/usr/bin/env bash
# What `check` finds in the queries of Datadog and New Relic, and in Argo's conditions on their answers.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

found() { "$coalmine" check -o json "$@" | jq -r '[.findings[].id | select(test("^CM(4|521|903)"))] | join(" ")'; }

finds() { # RULES QUERY [PROVIDER]
    cat >objects.yaml <<END
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: shop}, spec: {provider: istio,
  service: {port: 80}, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web},
  analysis: {interval: 1m, threshold: 2, stepWeights: [10], metrics: [{name: m, interval: 1m, templateRef: {name: m}, thresholdRange: {max: 1}}]}}}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: m, namespace: shop}
spec:
  provider: {type: ${3-datadog}, secretRef: {name: keys}}
  query: |
    $2
END
    [ "$(found objects.yaml)" = "$1" ] || fail "$2: found '$(found objects.yaml)', expected '$1'"
}
new='{kube_deployment:{{ target }}}'

test_a_count_of_errors_needs_default_zero() {
    finds CM409 "100 * sum:trace.http.request.errors$new.as_count() / sum:trace.http.request.hits$new.as_count()"
    finds CM409 "sum:web.requests{kube_deployment:{{ target }},http.status_class:5xx}.as_count()"
    finds CM409 "sum:web.errors$new.as_count() / default_zero(sum:web.total$new.as_count())"
    exits 0 "$coalmine" check objects.yaml
    says '100 * default_zero(ERRORS) / REQUESTS'
    finds '' "100 * default_zero(sum:web.errors$new.as_count().rollup(sum, 60)) / sum:web.total$new.as_count()"
    finds '' "default_zero(100 * (sum:web.errors$new / sum:web.total$new))"
    finds '' "avg:web.error_rate$new"
    finds '' 'sum:web.requests{kube_deployment:{{ target }},!http.status_class:5xx}'
}

test_a_grouping_gives_several_series() {
    finds CM419 "avg:latency$new by {pod_name}"
    finds CM419 "avg:latency$new by {kube_deployment, resource_name}.rollup(max, 60)"
    finds CM419 'avg:latency{pod_name:{{ target }}-abc*} by {pod_name}'
    finds '' "avg:latency$new by {kube_deployment}"
    finds '' "top(avg:latency$new by {pod_name}, 1, 'max', 'desc')"
    finds CM419 "SELECT average(duration) FROM Transaction WHERE name = '{{ target }}' FACET podName" newrelic
    finds '' "SELECT average(duration) FROM Transaction WHERE name = '{{ target }}' facet name" newrelic
    finds '' "SELECT max(d) FROM (SELECT average(duration) AS d FROM Transaction FACET podName)" newrelic
}

test_a_query_of_the_primary_alone_misses_the_new_version() {
    finds CM413 'avg:latency{kube_deployment:{{ target }}-primary}'
    finds CM413 'avg:latency{env:prod,pod_name:web-primary-*}'
    finds '' "avg:latency$new / avg:latency{kube_deployment:{{ target }}-primary}"
    finds '' 'avg:latency{pod_name:web-*,!pod_name:web-primary-*}'
    finds '' 'avg:latency{pod_name:web-* AND NOT pod_name:web-primary-*}'
}

argo_finds() { # RULES CONDITION PROVIDER
    echo "{apiVersion: argoproj.io/v1alpha1, kind: AnalysisTemplate, metadata: {name: a}, spec: {metrics: [{name: m, successCondition: '$2', provider: {$3}}]}}" >a.yaml
    [ "$(found --argo a.yaml)" = "$1" ] || fail "$2 of $3: found '$(found --argo a.yaml)', expected '$1'"
}

test_argo_compares_only_numbers_with_numbers() {
    local watch='cloudWatch: {metricDataQueries: [{id: e, expression: m1}]}' graphite='graphite: {address: "http://g", query: errors}'
    local relic='newRelic: {query: "FROM Transaction SELECT count(*) AS n"}'
    argo_finds CM903 'result[0] < 5' "$watch"
    argo_finds CM903 '5 >= result' "$watch"
    argo_finds '' 'len(result) > 0 && result[0].Values[0] < 5' "$watch"
    argo_finds '' 'all(result[0].Values, {# < 5})' "$watch"
    argo_finds CM903 'result < 5' "$graphite"
    argo_finds '' 'result != nil && 5 > result[0]' "$graphite"
    argo_finds CM903 'result == 0' "$relic"
    argo_finds '' 'result.n < 5' "$relic"
    argo_finds CM903 'result[0] < 5' 'datadog: {query: "sum:errors{service:web}"}'
    argo_finds '' 'result[0] < 5' 'datadog: {query: "sum:errors{service:web} by {env}"}'
    argo_finds '' 'result[0] < 5' 'datadog: {apiVersion: v2, queries: {a: "sum:errors{service:web} by {env}"}}'
}

load_finds() { # RULES HOST
    cat >canary.yaml <<END
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: shop-canary}, spec: {provider: kubernetes,
  service: {port: 80}, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web},
  analysis: {interval: 1m, threshold: 2, iterations: 3, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}],
    webhooks: [{name: load, url: "http://loadtester.test/", metadata: {cmd: "hey -z 1m -q 10 -c 2 http://$2/"}}]}}}
END
    equals "$(found canary.yaml)" "$1"
}

test_the_namespace_s_name_hides_no_misdirected_load() {
    load_finds CM521 web.shop-canary
    load_finds '' web-canary.shop-canary
}

run_cases
