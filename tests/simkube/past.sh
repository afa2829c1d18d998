#!/usr/bin/env bash
# A release that nobody recorded, out of a real Prometheus: half an hour of Istio's metrics, in which 3 % of the requests to the new version
# fail from the fourth minute on, becomes a scenario that rolls back as the operator of then did.
set -u
coalmine=${BUILD:-build}/coalmine
command -v promtool >/dev/null || { echo "no prometheus"; exit 77; }
dir=$(mktemp -d)
pid=
trap '[ -z "$pid" ] || kill "$pid"; wait; rm -rf "$dir"' EXIT
failed=0
fail() { echo "FAILED - $*"; failed=1; }
ok() { echo "ok - $*"; }
. tests/support/until.sh

start=1767225600 # 2026-01-01T00:00:00Z; the release is detected ten minutes later, its first step comes after another one
awk -v start=$start 'function sample(name, labels, value) { printf "%s{%s} %s %d\n", name, labels, value, t }
    BEGIN {
        at = "reporter=\"destination\",destination_workload_namespace=\"prod\",destination_workload=\"shop\""
        print "# TYPE istio_requests counter"
        for (t = start; t <= start + 1800; t += 15) { if (t > start + 780) bad += 45; else bad += 1.5; good += 1500 - (t > start + 780 ? 45 : 1.5)
            sample("istio_requests_total", at ",response_code=\"200\"", good); sample_bad[t] = bad }
        for (t = start; t <= start + 1800; t += 15) sample("istio_requests_total", at ",response_code=\"500\"", sample_bad[t])
        print "# TYPE flagger_canary_status gauge"
        for (t = start; t <= start + 1800; t += 15)
            sample("flagger_canary_status", "name=\"shop\",namespace=\"prod\"", t < start + 600 ? 1 : t < start + 960 ? 0 : 2)
        print "# TYPE flagger_canary_weight gauge"
        for (t = start; t <= start + 1800; t += 15)
            sample("flagger_canary_weight", "workload=\"shop\",namespace=\"prod\"", t < start + 660 || t >= start + 960 ? 0 : t < start + 720 ? 10 : t < start + 780 ? 20 : 30)
        print "# TYPE http_request_duration_seconds_count unknown" # in place, a tenth of the requests to the new pod fail
        at = "kubernetes_namespace=\"prod\",kubernetes_pod_name=\"shop-"
        for (t = start; t <= start + 1800; t += 15) sample("http_request_duration_seconds_count", at "5d8f7c9b4-aaaaa\",status=\"200\"", 990 * (t - start))
        for (code = 200; code <= 500; code += 300)
            for (t = start + 615; t <= start + 1800; t += 15)
                sample("http_request_duration_seconds_count", at "6c7d8f9b5-bbbbb\",status=\"" code "\"", (code == 200 ? 9 : 1) * (t - start - 615))
        print "# TYPE istio_request_duration_milliseconds_bucket unknown" # no request takes more than 5 ms
        at = "reporter=\"destination\",destination_workload_namespace=\"prod\",destination_workload=\"shop\",le="
        for (i = 0; i < 2; i++)
            for (t = start; t <= start + 1800; t += 15) sample("istio_request_duration_milliseconds_bucket", at (i ? "\"+Inf\"" : "\"5\""), 100 * (t - start))
        print "# EOF"
    }' >"$dir/metrics"
promtool tsdb create-blocks-from openmetrics "$dir/metrics" "$dir/data" >"$dir/log" 2>&1 || { fail "no blocks"; tail -n 5 "$dir/log"; exit 1; }
port=$(tests/cluster/free_port)
echo 'global: {}' >"$dir/prometheus.yml"
prometheus --config.file="$dir/prometheus.yml" --storage.tsdb.path="$dir/data" --storage.tsdb.retention.time=100y \
    --web.listen-address="127.0.0.1:$port" >"$dir/log" 2>&1 &
pid=$!
until_true curl -fs "http://127.0.0.1:$port/-/ready" || { fail "no Prometheus"; tail -n 5 "$dir/log"; exit 1; }

cat >"$dir/shop.yaml" <<'Y'
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: failures, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus.monitoring:9090"}
  query: sum(rate(istio_requests_total{destination_workload="{{ target }}",response_code="500"}[{{ interval }}]))
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: prod}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 50
    stepWeight: 10
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
      - {name: failures, templateRef: {name: failures}, thresholdRange: {max: 10}, interval: 1m}
      - {name: request-duration, thresholdRange: {max: 500}, interval: 1m}
Y
past() { "$coalmine" scenario --prometheus "http://127.0.0.1:$port" --canary "$dir/shop.yaml" --from 2026-01-01T00:10:00Z "$@" 2>"$dir/err"; }
past --to 2026-01-01T00:20:00Z -o "$dir/case.yaml" >/dev/null && "$coalmine" test "$dir/case.yaml" >"$dir/out" &&
    grep -q 'phase: Failed' "$dir/case.yaml" && ok "it rolls back as it did" || { fail "exit $?"; cat "$dir/err" "$dir/out" "$dir/case.yaml"; }
grep -qE 'series: .?4[.0-9]*ms' "$dir/case.yaml" && ! grep warning "$dir/out" && ok "a short latency has its unit" || fail "no unit"
past --to 2026-01-01T00:20:00Z --anonymous >"$dir/anonymous.yaml" && ! grep -nE 'shop|prod|monitoring|failures' "$dir/anonymous.yaml" &&
    ok "nobody's names are in the anonymous one" || fail "anonymous"
past --to 2026-01-01T00:05:00Z >/dev/null
[ $? -eq 2 ] || fail "an end before the beginning"

# This Canary names no provider, and only the series of the configured one have its errors.
mkdir "$dir/own"
echo 'provider: kubernetes' >"$dir/own/.coalmine.yaml"
sed '1,/^---/d; /provider:/d; /name: failures/d; /name: request-duration/d; s|namespace: prod|&, annotations: {coalmine.dev/in-place: "true"}|' "$dir/shop.yaml" >"$dir/own/shop.yaml"
own() { # FROM TO
    env -C "$dir/own" "$(realpath "$coalmine")" scenario --prometheus "http://127.0.0.1:$port" --canary shop.yaml \
        --from "2026-01-01T$1:00Z" --to "2026-01-01T$2:00Z" >"$dir/own.yaml" 2>"$dir/err"
}
own 00:10 00:20
"$coalmine" simulate "$dir/own.yaml" | grep -qF '90.00% < min 99%' && ok "in place, only the new pods count" || { fail "in place"; cat "$dir/err" "$dir/own.yaml"; }
own 00:15 00:20
grep -q 'no pods of a new version were found' "$dir/err" || fail "both versions are mixed in silence"
own 02:00 02:05
grep -q 'metric request-success-rate never had a value' "$dir/err" || fail "a metric without values: $(cat "$dir/err")"
kill "$pid"
wait "$pid"
pid=
past --to 2026-01-01T00:20:00Z >"$dir/out"
[ $? -eq 4 ] && [ ! -s "$dir/out" ] && grep -q 'request-success-rate: ' "$dir/err" && ok "a server that is not there is said" || { fail "no server"; cat "$dir/err"; }
exit $failed
