#!/usr/bin/env bash
# A refit measures the requests that the Canary will measure, and does not take an outage for normal.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
export KUBECONFIG=$work/none
now=$(date +%s)

# route NAMESPACE PATH RPS PHASE...: a phase is HOURS_AGO:PERCENT_5XX:MEAN_MS[:PERCENT_4XX], the oldest first.
# Durations are even between half the mean and one and a half times the mean.
route() {
    awk -v labels="namespace=\"$1\",pod=\"${pods:-web-primary}-5d4f8b7c9-x2k4p\",path=\"$2\"${more-}" -v rps="$3" -v phases="${*:4}" -v now="$now" '
        function add(name, label, by) { printf "http_request%s{%s%s} %.3f %d\n", name, labels, label, total[name label] += by * rps * step, t }
        BEGIN {
            count = split(phases, phase, " "); split("100 250 1000 5000", edges, " ")
            for (t = now - 3600 * phase[1]; t < now + 900; t += step) {
                step = t < now - 4500 ? 150 : 15
                for (i = 1; i <= count; i++) if (now - t <= 3600 * phase[i]) split(phase[i], p, ":")
                add("s_total", ",code=\"200\"", 1 - (p[2] + p[4]) / 100); add("s_total", ",code=\"500\"", p[2] / 100); add("s_total", ",code=\"404\"", p[4] / 100)
                add("_seconds_count", "", 1); add("_seconds_sum", "", p[3] / 1000); add("_seconds_bucket", ",le=\"+Inf\"", 1)
                for (i = 1; i <= 4; i++) { below = edges[i] / p[3] - 0.5; add("_seconds_bucket", ",le=\"" edges[i] / 1000 "\"", below < 0 ? 0 : below > 1 ? 1 : below) }
            }
        }'
}
{
    pods=web route first /cart 20 2:0.1:39
    route routes /cart 20 2:0.1:39 && route routes '/events, live' 1 2:50:4000
    route tail /cart 20 2:0.1:39 && route tail /report 0.14 2:0.1:3000
    route quiet /cart 20 2:0.1:39 && route quiet /pay 0.3 2:0.1:39
    more=',cluster="eu"' route clusters /cart 20 2:0.1:39 && more=',cluster="us"' route clusters /cart 40 2:0.1:39
    more=',cluster="eu"' route store /cart 20 2:0.1:39
    route timers /cart 20 2:0.1:39 && route timers /cart 20 2:0.1:49 | sed -n 's/^http_request_seconds/checkout_time/p'
    pods=web route probed /cart 2 2:0:39 && pods=web route probed /graphql 18 2:0.5:39
    pods=web route probed /api/health 30 2:0:1 && pods=web route probed /version 0.1 2:0:1
    pods=web route balanced /cart 2 2:0:39 && pods=web route balanced /status 2 2:0:1
    pods=web route camel /cart 2 2:0:39 && pods=web route camel /healthCheck 2 2:0:1
    pods=web route barely /cart 1000 1:1.002:39
    route outage /cart 20 60:0.1:39 30:20:200
    route monday /cart 20 200:0.1:39 163:3:39
    route refusing /cart 20 60:0.1:39:1 30:0.1:39:30
    route reverted /cart 20 84:0.1:39 58:0.1:120 8:0.1:39
    route broken /cart 20 60:2:39 30:6:39
    route young /cart 20 46:0.1:39 26:3:39
    route drift /cart 20 60:0.7:39 30:1.2:70
    route incident /cart 20 60:0.7:39 20:40:39 18:0.7:39
    pods=web route scraped /metrics 0.067 2:0:5 && pods=web route pathless '' 0.067 2:0:5
    for ns in scraped pathless; do pods=web route $ns '' 20 2:0:5 | sed -n 's/http_requests_total\(.*\)code="200"/jobs_total\1status="ok"/p'; done
    pods=web route codeless /cart 20 2:0:39 | grep -v _total
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"

init() { exits "$1" "$coalmine" init deploy -n "$2" --prometheus "http://$address" "${@:3}"; } # CODE NAMESPACE [OPTION]...
deployment() { # CONTAINER_FIELDS
    rm -rf deploy && mkdir deploy
    echo "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 10, selector: {matchLabels: {app: web}},
      template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: 'app:1', $1}]}}}}" >deploy/app.yaml
}
canary() { # FILTERS [OPTION]...: the Canary of the healthy service
    deployment 'ports: [{name: http, containerPort: 8080}]'
    init 0 first "${@:2}"
    sed "/namespace: first/d; s|ignore.path=/metrics|${1:-&}|" "$out" >deploy/canary.yaml
}

test_a_slow_route_is_named_with_a_filter_that_works() {
    canary ''
    init 0 routes
    says 'has 84% of the total duration' # 4000 of 4780 ms each second
    says 'min: 99 → 95'
    canary "$(grep -o 'ignore.path=/events[^ ]*' "$err"),/metrics"
    init 0 routes --save-series series.yaml
    diff deploy/canary.yaml "$out"
    says '20 req/s today; 99.90% succeeded'
    does_not_say 'of the total duration'
    does_not_say 'leave these out'
    grep 'requests: 20 ' series.yaml
    grep 'mean: 39ms' series.yaml
    exits 0 "$coalmine" test -n routes deploy series.yaml
}
test_filters_are_read_as_the_operator_reads_them() {
    canary 'ignore.path = /metrics, /events*'
    init 0 routes
    says '{max: 80}'
    grep -F '/events*' "$out"
    init 0 routes --queries
    grep -w 'max: 80' "$out"
    says 'path!~"/metrics|/events.*"'
    cp "$out" deploy/canary.yaml
    init 0 routes
    diff deploy/canary.yaml "$out"
}
test_the_queries_keep_their_cluster() {
    canary only.cluster=eu
    init 0 clusters --queries
    cp "$out" deploy/canary.yaml
    init 0 clusters
    diff deploy/canary.yaml "$out"
    init 0 clusters --metrics-label cluster=us
    equals "$(grep -c 'cluster="eu"' "$out")" 0
}
test_every_provider_is_refitted_after_the_hand_over() {
    local provider route service='{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{name: http, port: 80}]}}'
    for provider in kubernetes istio linkerd kuma contour traefik gloo nginx skipper apisix gatewayapi:v1; do
        deployment 'ports: [{name: http, containerPort: 8080}]'
        echo "$service" >deploy/service.yaml
        case $provider in
        nginx | skipper) route='{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: site}, spec: {rules: [{host: a.example.com,
            http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}' ;;
        apisix) route='{apiVersion: apisix.apache.org/v2, kind: ApisixRoute, metadata: {name: site},
            spec: {http: [{name: all, match: {paths: [/*]}, backends: [{serviceName: web, servicePort: 80}]}]}}' ;;
        *) route='' ;;
        esac
        echo "$route" >deploy/route.yaml
        set -- --provider $provider
        [ $provider != gatewayapi:v1 ] || set -- --gateway infra/public
        "$coalmine" init deploy -n first --prometheus "http://$address" "$@" | sed '/namespace: first/d' >canary.yaml
        mv canary.yaml deploy
        "$coalmine" init deploy -n routes --prometheus "http://$address" >before.yaml || [ $? = 1 ]
        grep 'min: 95' before.yaml
        rm deploy/service.yaml
        sed -i 's/replicas: 10, //' deploy/app.yaml
        "$coalmine" init deploy -n routes --prometheus "http://$address" | diff before.yaml -
    done
}
test_a_canary_from_flagger_gets_no_number_of_pods_and_no_forecast() {
    deployment 'ports: [{name: http, containerPort: 8080}]'
    echo '{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web}, spec: {service: {port: 8080},
      targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, analysis: {interval: 1m, threshold: 2, maxWeight: 50, stepWeight: 10,
      metrics: [{name: request-success-rate, thresholdRange: {min: 99}}, {name: request-duration, thresholdRange: {max: 500}}]}}}' >deploy/canary.yaml
    init 0 routes --provider kubernetes
    does_not_say coalmine.dev/replicas
    init 0 routes
    does_not_say coalmine.dev/replicas
    equals "$(grep -cE '^  (mode|stops|duration) ' "$err")" 0
    sed -i 's/interval: 1m/interval: 10s/' deploy/canary.yaml
    init 0 routes
    does_not_say 'gather='
    says request-mean-duration # a request counts in only one failed check, although the windows overlap
    init 0 routes --queries
    does_not_say 'gather='
    does_not_say mean-duration # its bound would be fitted to other steps
    says 'Run `coalmine test`'
}
test_a_lower_percentile_is_looser() {
    canary 'ignore.path=/metrics'
    sed -i 's/ *percentile=[0-9]*//' deploy/canary.yaml
    init 0 tail
    grep -E 'request-duration: P99 → P9[0-8] \(looser\)' "$err"
    cp "$out" deploy/canary.yaml
    init 0 tail
    does_not_say looser
}
test_one_quiet_route_gets_its_own_steps() {
    canary only.path=/pay
    sed -i 's|ports:|readinessProbe: {httpGet: {path: /, port: http}}, &|' deploy/app.yaml
    init 0 quiet
    says '0.30 req/s'
    says 'stepWeights: [25, 50]'
    grep 'max-wait=2h' "$out"
    does_not_say 'probes count'
}
test_a_filter_that_leaves_nothing_is_named() {
    canary only.path=/gone
    init 1 quiet
    says 'no real request with only.path=/gone'
    diff deploy/canary.yaml "$out"
}
test_the_clusters_of_the_canary_count_unless_an_option_names_another() {
    canary only.cluster=eu,us
    init 0 clusters
    says '60 req/s'
    canary only.cluster=eu
    init 0 clusters --metrics-label cluster=us
    says '40 req/s'
    equals "$(grep -o 'only.cluster=[a-z]*' "$out")" only.cluster=us
}
test_only_an_option_adds_a_cluster_and_another_server_is_a_warning() {
    canary '' --metrics-server "http://$address/other"
    init 0 store
    diff deploy/canary.yaml "$out"
    init 1 store --metrics-label cluster=eu
    says 'warning: the Canary now selects cluster="eu", but names another server'
    cp "$out" deploy/canary.yaml
    init 0 store --metrics-label cluster=eu
    init 0 store
    says only.cluster=eu
    canary '' --metrics-server "http://$address/"
    init 0 store --metrics-label cluster=eu
    says only.cluster=eu
}
test_the_duration_of_the_team_is_measured_while_it_has_series() {
    canary ''
    sed -i 's/duration=http_request_seconds/duration=checkout_time unit=s/' deploy/canary.yaml
    init 0 timers
    grep 'duration=checkout_time unit=s' "$out"
    says 'request-mean-duration max: 80 → 100' # its mean is 49 ms, and that of the other one 39
    init 0 quiet
    grep duration=http_request_seconds "$out"
}
test_a_template_of_the_team_keeps_its_query() {
    canary '' --metrics-server "http://$address"
    echo "--- {apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: web-success-rate},
      spec: {provider: {type: prometheus, address: 'http://$address/other'}, query: 'min(paid{pod=~\"{{ pods }}\"})'}}" >>deploy/canary.yaml
    init 0 quiet --queries
    says 'min(paid{'
    equals "$(grep -c 'name: web-success-rate-2$' "$out") $(grep -c /other "$out")" '2 1'
    cp "$out" deploy/canary.yaml
    init 0 quiet
    diff deploy/canary.yaml "$out"
}
test_a_probed_path_counts_if_users_call_it() {
    deployment 'ports: [{name: http, containerPort: 8080}], readinessProbe: {httpGet: {path: "/graphql?query=a", port: http}},
      livenessProbe: {httpGet: {path: /api/health, port: http}}, startupProbe: {httpGet: {path: /version, port: http}}'
    init 0 probed
    says '/graphql has far more requests than its probes make, so it is counted'
    says 'ignore.path=/api/health,/version,/metrics'
    says '99.55% succeeded' # 0.5% of 18 in 20 requests fail
    sed 's|ignore.path=|&/graphql,|' "$out" >deploy/canary.yaml
    init 0 probed
    says 'your Canary leaves out /graphql'
    says '100.00% succeeded'
}
test_a_load_balancer_may_call_the_status_path() {
    deployment 'ports: [{name: http, containerPort: 8080}], readinessProbe: {httpGet: {path: /status, port: http}}'
    init 0 balanced
    says 'ignore.path=/status,/metrics'
}
test_a_health_path_may_have_a_capital_letter() {
    deployment 'ports: [{name: http, containerPort: 8080}], readinessProbe: {httpGet: {path: /healthCheck, port: http}}'
    init 0 camel
    says 'ignore.path=/healthCheck,/metrics'
}
test_metric_leads_with_verdicts_that_rounding_cannot_blur() {
    metric() { exits "$1" "$coalmine" metric --canary - --prometheus "http://$address" "${@:2}" <deploy/canary.yaml; }
    canary ''
    metric 0 -n first
    sed -n 3p "$out" | grep -Ex '✓ request-success-rate +99\.9%, must be at least 99%'
    does_not_say 'namespace="first"'
    metric 1 -n barely request-success-rate
    says '✗ request-success-rate  98.99%, must be at least 99%' # it is 98.998%
    says 'namespace="barely"'
    metric 1
    says 'has no value'
    says 'namespace="default"'
    says 'add -n NAMESPACE'
}
test_a_change_to_in_place_mode_measures_the_primary() {
    canary ''
    init 0 quiet --in-place
    says '20 req/s'
}
test_an_outage_gives_a_warning_and_saves_no_series() {
    for options in '' --queries; do
        canary '' $options
        : >series.yaml
        init 1 outage --save-series series.yaml
        says 'the error rate from 0.10% to 20.00%'
        says 'the mean latency from 39 ms to 200 ms'
        grep '{min: [56].}' "$out"
        [ ! -s series.yaml ]
    done
    cp "$out" deploy/canary.yaml # the team accepts it
    init 0 outage --save-series series.yaml
    [ -s series.yaml ]
}
test_an_outage_since_the_first_day_is_compared_with_the_day_before() {
    canary ''
    init 1 monday
    says 'the error rate from 0.10% to 3.00%'
}
test_each_kind_of_bound_is_guarded() {
    canary ''
    init 1 refusing
    says 'rose: the 4xx rate from 1.00% to 30.00%.'
    init 1 reverted
    says 'the mean latency from 39 ms to 120 ms'
    sed -i 's/thresholdRange: {min: 99}/threshold: 99/' deploy/canary.yaml
    init 1 outage
    says 'the error rate from'
    says 'the P99 latency from 99 ms to 970 ms' # as Prometheus interpolates the buckets
}
test_other_histories_loosen_a_bound_without_a_warning() {
    canary ''
    for history in broken young drift incident; do
        init 0 $history
        says 'min: 99 → '
    done
}
test_only_requests_beside_scrapes_make_a_metrics_port_a_server() {
    deployment 'ports: [{name: metrics, containerPort: 9090}]'
    for history in scraped pathless; do
        init 0 $history
        says 'released as a worker'
        says 'jobs_total of the application'
    done
    for history in first codeless; do
        init 0 $history
        says 'counts requests to its pods, so it is released as a server'
        says 'port: 9090'
    done
}

run_cases
