#!/usr/bin/env bash
# request-mean-duration without a bound: the real operator in the simulated cluster asks a real Prometheus.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
# shellcheck source=tests/support/until.sh
. "$root/tests/support/until.sh"
now=$(date +%s)
names=(slow alike tiny few fix-5xx fix-4xx)

# The rates are constant, and go on into the future, so no verdict depends on the clock.
series() { # WORKLOAD RPS MEAN_MS [STATUS of half of the requests]
    awk -v labels="reporter=\"destination\",destination_workload_namespace=\"shop\",destination_workload=\"$1\"" \
        -v rps="$2" -v ms="$3" -v status="${4-204}" -v from=$((now - 1200)) -v to=$((now + 1800)) 'BEGIN {
        for (t = from; t < to; t += 5) {
            n = (t - from) * rps
            printf "istio_requests_total{%s,response_code=\"200\"} %.2f %d\n", labels, n / 2, t
            printf "istio_requests_total{%s,response_code=\"%s\"} %.2f %d\n", labels, status, n / 2, t
            printf "istio_request_duration_milliseconds_count{%s} %.2f %d\n", labels, n, t
            printf "istio_request_duration_milliseconds_sum{%s} %.2f %d\n", labels, n * ms, t
        }
    }'
}
past() { # three hours at 40ms, and then one at 200ms
    awk -v labels='reporter="destination",destination_workload_namespace="shop",destination_workload="past-primary"' -v now="$now" 'BEGIN {
        for (t = now - 4 * 3600; t < now; t += 30) {
            n += 600
            is_slow = t > now - 3600
            sum += 600 * (is_slow ? 200 : 40)
            quick += is_slow ? 0 : 600
            printf "istio_requests_total{%s,response_code=\"200\"} %d %d\n", labels, n, t
            printf "istio_request_duration_milliseconds_count{%s} %d %d\n", labels, n, t
            printf "istio_request_duration_milliseconds_sum{%s} %d %d\n", labels, sum, t
            printf "istio_request_duration_milliseconds_bucket{%s,le=\"100\"} %d %d\n", labels, quick, t
            printf "istio_request_duration_milliseconds_bucket{%s,le=\"500\"} %d %d\n", labels, n, t
            printf "istio_request_duration_milliseconds_bucket{%s,le=\"+Inf\"} %d %d\n", labels, n, t
        }
    }'
}
{
    series slow 20 90 && series slow-primary 20 40
    series alike 20 1500 && series alike-primary 20 900
    series tiny 20 11 && series tiny-primary 20 2
    series few 0.5 90 && series few-primary 0.5 40
    series fix-5xx 20 90 && series fix-5xx-primary 20 4 500
    series fix-4xx 20 90 && series fix-4xx-primary 20 4 404
    past
    echo '# EOF'
} >"$work/past"
serve_past "$work/past"

objects() { # NAME
    cat <<END
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: $1, namespace: shop}
spec:
  selector: {matchLabels: {app: $1}}
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: app, image: "app:1"}]}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: $1, namespace: shop, annotations: {coalmine.dev/series: istio}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}
  service: {port: 80}
  analysis:
    interval: 10s
    threshold: 1
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}}
      - {name: request-mean-duration}
      - {name: request-4xx-rate, thresholdRange: {max: 25}}
END
}
{ echo '{apiVersion: v1, kind: Namespace, metadata: {name: shop}}' && for name in "${names[@]}"; do objects "$name"; done; } >"$work/app.yaml"
export KUBECONFIG=$work/kube.yaml
"$coalmine" cluster --port 0 --write-kubeconfig "$KUBECONFIG" --apply "$root/crds" --apply "$root/docs/start/playground-istio.yaml" \
    --apply "$work/app.yaml" >"$work/url" 2>&1 &
pids=("$server" $!)
trap 'kill "${pids[@]}"; wait; rm -rf "$work"' EXIT
until_true grep -q http:// "$work/url" && until_true test -s "$KUBECONFIG"
api=$(grep -om 1 'http://[0-9.:]*' "$work/url")
"$coalmine" operator --kubeconfig "$KUBECONFIG" --address 127.0.0.1 --port 0 --metrics-server "http://$address" \
    --record "$work/flight.db" >"$work/operator.log" 2>&1 &
pids+=($!)

status() { curl -fs --noproxy '*' "$api/apis/flagger.app/v1beta1/namespaces/shop/canaries/$1" | jq -e ".status | $2"; } # NAME FILTER
for name in "${names[@]}"; do
    until_true status "$name" '.phase == "Initialized"' || { tail "$work/operator.log"; exit 1; }
    curl -fs --noproxy '*' -o /dev/null -X PATCH -H 'Content-Type: application/strategic-merge-patch+json' \
        -d '{"spec": {"template": {"spec": {"containers": [{"name": "app", "image": "app:2"}]}}}}' \
        "$api/apis/apps/v1/namespaces/shop/deployments/$name"
done
ends() { # NAME PHASE
    until_true status "$1" '.phase == "Succeeded" or .phase == "Failed"'
    equals "$(status "$1" .phase)" "\"$2\""
}

test_twice_the_mean_fails_and_every_command_names_the_primary() {
    ends slow Failed
    "$coalmine" status shop/slow >"$out" || true
    says "must be at most twice the primary's mean of 40ms"
    equals "$("$coalmine" status shop/slow -o json | jq -c '.. | .checks? // empty | .[1] | [.verdict, .max, .relative, (.primary | round)]')" '["fail",null,true,40]'
    until_true "$coalmine" why "$work/flight.db" shop/slow
    "$coalmine" why "$work/flight.db" shop/slow >"$out"
    says "at most 80ms (relative to the primary's mean)"
    exits 0 "$coalmine" replay "$work/flight.db"
    "$coalmine" scenario "$work/flight.db" shop/slow >slow.yaml
    exits 0 "$coalmine" test slow.yaml
}
test_a_slow_service_passes_beside_its_slow_primary() { ends alike Succeeded; }
test_less_than_10ms_more_passes() { ends tiny Succeeded; }
test_fewer_than_50_requests_pass_a_step() {
    until_true status few '.canaryWeight == 50 or .phase == "Failed"'
    equals "$(status few '[.canaryWeight, .failedChecks]' | jq -c .)" '[50,0]'
}
test_the_fix_of_quick_errors_passes() {
    ends fix-5xx Succeeded
    ends fix-4xx Succeeded
    grep -q 'Not counting request-mean-duration 90.00 against fix-5xx.shop' "$work/operator.log"
    "$coalmine" scenario "$work/flight.db" shop/fix-5xx >fix.yaml
    exits 0 "$coalmine" test fix.yaml
}
test_audit_loses_no_release_to_a_slow_hour_and_stops_a_version_that_is_as_slow() {
    objects past >canary.yaml
    exits 0 "$coalmine" audit canary.yaml --prometheus "http://$address" --runs 200 -o json
    equals "$(jq '.canaries[0].falseRollbacks.p' "$out")" 0
    "$coalmine" audit canary.yaml --prometheus "http://$address" --runs 100 \
        --incident "$(date -u -d "@$((now - 3480))" +%FT%TZ)..50m" >"$out" 2>"$err" || true # no version began it
    grep -qE 'latency \(mean\) +4[0-9] ms +200 ms +[89][0-9] ms' "$out" || fail "$(cat "$out" "$err")"
    says 'shop/past would have rolled it back'
}
run_cases
