#!/usr/bin/env bash
# With the feature type-and-unit-labels of Prometheus 3, a count still holds only the requests of its window.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
prometheus3=$("$root/tests/cluster/prometheus3") || skip "$prometheus3"
now=1767226800
address=127.0.0.1:$("$root/tests/cluster/free_port")

# After a million good requests, the version fails one in ten. The feature gives each series the label __type__.
awk -v now=$now 'function series(name, labels, from, rate) {
        for (t = 0; t <= 600; t += 15)
            printf "%s{__type__=\"counter\",instance=\"a\",%s} %d %d\n", name, labels, from + rate * t, now - 605 + t
    }
    function both(name, labels, status) {
        series(name, labels "," status "=\"200\"", 1000000, 9); series(name, labels "," status "=\"500\"", 0, 1)
    }
    BEGIN {
        both("istio_requests_total", "reporter=\"destination\",destination_workload_namespace=\"shop\",destination_workload=\"web\"", "response_code")
        both("envoy_cluster_upstream_rq", "envoy_cluster_name=\"shop_web-canary_80\"", "envoy_response_code")
        both("http_requests_total", "namespace=\"shop\",pod=\"web-5d4f8b7c9-x2k4p\"", "status")
        # The server has no earlier scrape of this gateway, so its counters count from their first sample.
        for (t = 45; t > 0; t -= 15) {
            lost = "envoy_cluster_upstream_rq{__type__=\"counter\",instance=\"b\",envoy_cluster_name=\"lost_web-canary_80\",envoy_response_code="
            good = good sprintf("%s\"200\"} %d %d\n", lost, 1000000 - 9 * t, now - t); bad = bad sprintf("%s\"500\"} %d %d\n", lost, 100 - t, now - t)
        }
        printf "%s%s", good, bad
        series("up", "job=\"all\"", 1, 0)
        print "# EOF"
    }' >"$work/samples"
exits 0 "$prometheus3/promtool" tsdb create-blocks-from openmetrics "$work/samples" "$work/data"
"$prometheus3/prometheus" --config.file=/dev/null --enable-feature=type-and-unit-labels --storage.tsdb.path="$work/data" \
    --storage.tsdb.retention.time=100y --web.listen-address="$address" >"$work/server.log" 2>&1 &
server=$!
trap 'kill $server; wait; rm -rf "$work"' EXIT
exits 0 curl -fs --noproxy '*' --retry 60 --retry-delay 1 --retry-all-errors "http://$address/-/ready"

success() { # PROVIDER ANNOTATIONS [OPTION]...
    echo "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: ${NS:-shop}, annotations: {$2}},
      spec: {provider: $1, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80},
        analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50], metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]}}}" >canary.yaml
    "$coalmine" metric --canary canary.yaml --prometheus "http://$address" --at "$(date -u -d "@$now" +%FT%TZ)" -o json "${@:3}" >"$out" || true
    jq -r '.value | round' "$out"
}

test_the_built_in_metrics_count_their_window() {
    equals "$(success istio '') $(success contour '')" '90 90'
}

test_named_series_count_their_window() {
    equals "$(success istio 'coalmine.dev/series: http_requests_total') $(success contour 'coalmine.dev/series: contour')" '90 90'
}

test_a_gateway_without_a_past_counts_from_its_first_sample() {
    equals "$(NS=lost success contour '') $(NS=lost success contour 'coalmine.dev/series: contour')" '90 90'
}

test_without_the_deviation_named_series_count_their_whole_past() {
    equals "$(success istio 'coalmine.dev/series: http_requests_total' --comply counted-requests)" 100
}

run_cases
