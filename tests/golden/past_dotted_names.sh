#!/usr/bin/env bash
# `scenario --prometheus` finds the new pods in series whose names have dots, as Prometheus 3 keeps them for OpenTelemetry.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/until.sh"
prometheus3=$("$root/tests/cluster/prometheus3") || skip "$prometheus3"

test_only_the_new_pods_count() {
    local address
    address=127.0.0.1:$("$root/tests/cluster/free_port")
    awk 'function series(hash, code, from, rate) {
            for (t = from; t <= 1200; t += 15)
                printf "{\"http.requests\",namespace=\"shop\",\"k8s.pod.name\"=\"web-%s-aaaaa\",code=\"%d\"} %d %d\n", hash, code, rate * (t - from), 1767225600 + t
        }
        BEGIN { series("5d8f7c9b4", 200, 0, 990); series("6c7d8f9b5", 200, 615, 9); series("6c7d8f9b5", 500, 615, 1); print "# EOF" }' >metrics
    exits 0 "$prometheus3/promtool" tsdb create-blocks-from openmetrics metrics data
    echo 'global: {}' >prometheus.yml
    "$prometheus3/prometheus" --storage.tsdb.path=data --storage.tsdb.retention.time=100y --web.listen-address="$address" >log 2>&1 &
    trap 'kill $!; wait' EXIT
    until_true curl -fs "http://$address/-/ready"
    echo "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: shop, annotations: {coalmine.dev/in-place: 'true',
        coalmine.dev/series: http.requests status=code pod=k8s.pod.name}},
      spec: {provider: kubernetes, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80},
        analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50], metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]}}}" >canary.yaml
    exits 0 "$coalmine" scenario --prometheus "http://$address" --canary canary.yaml --from 2026-01-01T00:10:00Z --to 2026-01-01T00:18:00Z -o case.yaml
    exits 0 "$coalmine" simulate case.yaml
    says '90.00% < min 99%'
}

run_cases
