#!/usr/bin/env bash
# What counts as a failure, with the series that real proxies exported (proxies/README.md). Each kind of answer has its own namespace.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(($(date +%s) / 60 * 60))
traefik=traefik_service_request_duration_seconds_count

recorded() { sed '/^#/d; s/@file/@kubernetescrd/' "$root/tests/golden/proxies/$1.prom"; }
as_service() { recorded traefik | sed -n "s/\"$1-web-canary-80/\"$1-$2-80/p"; } # KIND SERVICE
istio() { echo "istio_requests_total{reporter=\"destination\",destination_workload_namespace=\"mesh\",destination_workload=\"web\",response_code=\"$1\"} $2"; }
pod() { echo "namespace=\"$1\",pod=\"web-6d5f8c7b9d-x2k4q\""; }
{
    { # These series grow by their value in each minute.
        recorded traefik && recorded envoy && recorded gloo | sed 's/cluster_name="/&gloo-/'
        as_service hang web && as_service grpc-good web && as_service good web-primary
        echo "$traefik{service=\"few-web-80@kubernetescrd\",code=\"200\"} 999"
        echo "$traefik{service=\"few-web-80@kubernetescrd\",code=\"499\"} 1"
        istio 200 80 && istio 0 20
        for code in ok 0 NotFound INVALID_ARGUMENT internal Unavailable 13 nonsense; do echo "rpc_total{$(pod words),code=\"$code\"} 10"; done
        echo 'response_total{namespace="nodes",daemonset="web",direction="inbound",classification="success"} 10'
    } | awk -v now="$now" '{ for (n = 1; n <= 90; n++) printf "%s %.9g %d\n", $1, n * $2, now + 60 * (n - 70) }'
    for ((t = -1200; t <= 0; t += 30)); do
        # The sum of the latency grows, and the count does not.
        echo "http_seconds_count{$(pod infinite),status=\"200\"} 100 $((now + t))"
        echo "http_seconds_sum{$(pod infinite),status=\"200\"} $((2000 + t)) $((now + t))"
        # Scrapes failed for ten minutes. The counter holds 50,000 good requests of earlier releases, and then a fifth fails.
        is_up=$((t < -660 || t > -60)) since=$((t > -60 ? t + 60 : 0))
        echo "up{instance=\"gap\"} $is_up $((now + t))"
        [ $is_up = 0 ] || echo "$traefik{instance=\"gap\",service=\"gap-web-canary-80@kubernetescrd\",code=\"200\"} $((50000 + 8 * since)) $((now + t))"
        [ $is_up = 0 ] || echo "$traefik{instance=\"gap\",service=\"gap-web-canary-80@kubernetescrd\",code=\"500\"} $((2 * since)) $((now + t))"
    done
    echo '# EOF'
} >"$work/samples"
serve_past "$work/samples"

success='{name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}'
duration() { echo "{name: request-duration, interval: 2m, thresholdRange: {max: $1}}"; }
canary() { # NAMESPACE PROVIDER METRICS [SERIES]; KIND and PORT_NAME change it
    echo "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: $1, annotations: {${4:+coalmine.dev/series: $4}}},
      spec: {provider: $2, targetRef: {apiVersion: apps/v1, kind: ${KIND:-Deployment}, name: web}, service: {port: 80, portName: ${PORT_NAME:-http}},
        analysis: {interval: 2m, threshold: 3, stepWeights: [25, 50], metrics: [$3]}}}" >canary.yaml
}
metric() { "$coalmine" metric --canary canary.yaml --prometheus "http://$address" --at "$(date -u -d "@$now" +%FT%TZ)" "$@"; }
reads() { # VALUE [ARGUMENT]...
    metric -o json "${@:2}" >"$out" || true
    equals "$(jq -r '.value | if . then round + 0 else . end' "$out")" "$1"
}

test_each_kind_of_answer_counts_as_the_guide_says() {
    while read -r kind of_traefik of_envoy; do
        for is_named in '' yes; do
            echo "$kind $is_named"
            canary "$kind" traefik "$success" ${is_named:+traefik} && reads "$of_traefik"
            canary "$kind" contour "$success" ${is_named:+contour} && reads "$of_envoy"
        done
    done <<END
good          100 100
error          50  50
hang          100 100
timeout        50  50
reset          50  50
cut           100 100
grpc-good     100 100
grpc-internal  50 100
grpc-throws   100 100
grpc-late     100 100
END
}

test_traefik_times_a_hang_and_envoy_does_not() {
    recorded traefik | grep -q '^traefik_service_request_duration_seconds_count{code="499".*"hang-.* 10$'
    recorded envoy | grep -q '^envoy_cluster_upstream_rq_time_count{.*"hang_.* 10$'
    canary hang traefik "$(duration 200)"
    exits 1 metric
}

test_metric_warns_of_requests_without_an_answer() {
    for series in '' traefik; do
        canary hang traefik "$success" $series
        exits 0 metric
        says 'warning  50% of the requests have code="499", so they ended without an answer. They may be timeouts or hangs'
    done
    canary mesh istio "$success"
    exits 0 metric -o json
    says '"warnings":["20% of the requests have response_code=\"0\"'
    canary mesh istio "$success" istio
    exits 1 metric
    does_not_say warning
    canary error traefik "$success"
    exits 1 metric
    does_not_say warning
}

test_metric_warns_of_an_own_query_that_lets_them_pass() {
    local all="$traefik{service=\"hang-web-canary-80@kubernetescrd\""
    local rate="{name: ok, thresholdRange: {min: 99}, query: '100 * sum(rate($all, code!~\"5..\"}[2m])) / sum(rate($all}[2m]))'}"
    canary hang traefik "$rate"
    exits 0 metric
    says 'and they count as successes'
    canary hang traefik "$rate, {name: hangs, thresholdRange: {max: 5}, query: 'sum(rate($all, code=\"499\"}[2m]))'}"
    exits 0 metric ok
    does_not_say warning
}

# Of 186 requests to `hang`, 88 ended. Of 389 to `retry`, 286 ended and 103 were retried.
test_envoys_template_counts_hangs_but_no_errors_or_retries() {
    for kind in hang:53 hangto:0 retry:0 err:0 allerr:0 drop:0 slow:0 absent:null; do
        sed "s,http://prometheus.monitoring:9090,http://$address,; s/-hangs}/-hangs, namespace: gloo-${kind%:*}}/" "$root/docs/guides/gateway-metrics/hangs.yaml" >hangs.yaml
        canary "gloo-${kind%:*}" gloo "$success, {name: hangs, templateRef: {name: envoy-hangs}, interval: 2m, thresholdRange: {max: 5}}"
        reads "${kind#*:}" hangs.yaml hangs
    done
    exits 0 "$coalmine" check --fail-on warning canary.yaml hangs.yaml
}

test_check_and_metric_say_what_traefik_hides_of_grpc() {
    for series in '' traefik; do
        canary grpc-good traefik "$success" $series
        exits 0 metric
        says 'warning  Traefik counts a gRPC call as a success if it ends in an exception'
        PORT_NAME=grpc canary grpc-good traefik "$success" $series
        exits 0 "$coalmine" check canary.yaml
        says 'or reaches no pod [CM313]'
    done
}

init() { # NAMESPACE [OPTION]; PORT_NAME changes it
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: $1}, spec: {replicas: 4, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: "app:1", ports: [{name: ${PORT_NAME:-http}, containerPort: 8080}],
    readinessProbe: {tcpSocket: {port: 8080}}, lifecycle: {preStop: {sleep: {seconds: 10}}}}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web, namespace: $1}, spec: {selector: {app: web}, ports: [{name: ${PORT_NAME:-http}, port: 80, targetPort: 8080}]}}
---
{apiVersion: traefik.io/v1alpha1, kind: IngressRoute, metadata: {name: web, namespace: $1},
  spec: {routes: [{kind: Rule, match: "Host(\`a.example.com\`)", services: [{name: web, port: 80}]}]}}
END
    "$coalmine" init app.yaml --prometheus "http://$address" "${@:2}" >"$out" 2>"$err" || [ $? = 1 ]
}

test_init_warns_of_hangs_and_of_grpc() {
    init hang
    does_not_say 'without an answer'
    init hang --queries
    says 'warning: 50% of the requests have code="499"'
    init few --queries
    grep '^  ! .*: 0.1% of the requests have code="499"' "$err"
    init mesh
    grep -q 'thresholdRange: {min: 99}' "$out"
    init mesh --queries
    says 'They may be timeouts or hangs, and they count as failures'
    for name in http grpc; do
        PORT_NAME=$name init grpc-good
        says 'Traefik counts a gRPC call as a success if'
        does_not_say 'of its requests succeed today'
    done
}

test_a_bound_that_no_bucket_exceeds_gets_a_warning() {
    local own='1000 * histogram_quantile(0.99, sum by (le) (rate(traefik_service_request_duration_seconds_bucket{service="good-web-canary-80@kubernetescrd"}[2m])))'
    audit() { "$coalmine" audit canary.yaml --prometheus "http://$address" --since 1h --runs 100 >"$out" 2>"$err"; }
    canary good traefik "$(duration 4999)"
    exits 0 metric
    does_not_say bucket\ ends
    audit
    does_not_say bucket\ ends
    for series in traefik ''; do
        canary good traefik "$(duration 5000)" $series
        exits 0 metric
        says 'warning  the highest bucket ends at 5000ms'
    done
    audit
    says 'the highest bucket ends at 5000 ms'
    canary good traefik "{name: slow, interval: 2m, thresholdRange: {max: 8000}, query: '$own'}"
    exits 0 metric
    says 'ends at 5000, and no percentile is higher, so the bound of 8000 can never fail'
}

test_failed_scrapes_let_no_earlier_release_count() {
    canary gap traefik "${success/2m/1m}" traefik
    reads 80
}

test_only_the_good_grpc_codes_succeed_in_any_spelling() {
    canary words istio "$success" 'rpc_total status=code codes=grpc'
    reads 50
}

test_an_infinite_latency_fails() {
    canary infinite istio "$(duration 500)" 'http_seconds_count percentile=mean'
    exits 1 metric
    says '✗ request-'
}

test_linkerd_finds_a_daemonset() {
    KIND=DaemonSet canary nodes linkerd "$success" linkerd
    reads 100
}

run_cases
