#!/usr/bin/env bash
# A test of a policy runs the user's own queries, and every verb takes a mean for a mean.
set -u
coalmine=${BUILD:-build}/coalmine
here=$(dirname "$0")/queries
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
failed=0
fail() { echo "$*"; failed=1; }
# shellcheck source=tests/golden/queries/edits.sh
. "$here/edits.sh"

for name in istio nginx; do
    try_edits "$here/$name.yaml" "$here/$name-series.yaml" "$work/$name"
    [ "$applied" = 10 ] || fail "$name: only $applied edits apply"
done

# A plain Canary is played. What nobody has stated is assumed, and the result says so.
"$coalmine" simulate "$here/istio.yaml" >"$work/out" 2>&1
grep -q '✓ success-rate 100' "$work/out" || fail "the success rate is not evaluated: $(cat "$work/out")"
grep -q '^healthy service: .*assumed; your real latency may exceed' "$work/out" || fail "the latency is not marked: $(cat "$work/out")"
"$coalmine" simulate "$here/istio.yaml" -o json | jq -e '.[0].healthyServices[0] | contains("assumed")' >/dev/null || fail 'the JSON names no assumed latency'
"$coalmine" simulate "$here/istio.yaml" "$here/istio-series.yaml" 2>&1 | grep -q '✓ duration 0.2' || fail 'the latency of the series file is not used'
sed 's/ by (le)//' "$here/istio.yaml" | "$coalmine" simulate - 2>&1 | grep -q '✗ duration no value' || fail 'a quantile without le has a value'
sed 's/ by (le)//' "$here/istio.yaml" | "$coalmine" sweep - --error-rate 0 --rps 100 --runs 20 -o json | jq -e '.cells[0].rollback.p == 1' >/dev/null ||
    fail 'a sweep promotes without le'
# --metric does not mend a query that divides each series by itself.
sed -E '/histogram_quantile/!s/sum\(rate/sum by (response_code) (rate/' "$here/istio.yaml" |
    "$coalmine" sweep - --metric success-rate=success-rate --error-rate 0.5 --rps 100 --runs 20 -o json | jq -e '.cells[0].promote.p == 1' >/dev/null ||
    fail 'a sweep forgets the mistake in a query'

# A comment changes nothing, except where the profile sends it.
sed 's/^  query: |$/&\n    # a comment/' "$here/istio.yaml" >"$work/comment.yaml"
"$coalmine" test "$work/comment.yaml" 2>&1 | grep -q 'stops 50% errors' || fail 'a comment changes a value'
"$coalmine" test --profile flagger-1.44 "$work/comment.yaml" 2>&1 | grep -q 'rolls back a healthy' || fail 'the text that Flagger sends is not tested'

# `test` and `sweep` agree on a healthy release, also where another metric gives the sweep its figures.
cat >"$work/series.yaml" <<'END'
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: shop}
spec:
  latency: {p50: 80ms, p99: 400ms}
  series:
    - {name: http_requests_total, labels: {pod: [], code: [], method: [GET]}}
    - {name: http_seconds_bucket, labels: {pod: [], le: ["0.1", "0.4", "1", "+Inf"]}}
    - {name: http_seconds_count, labels: {pod: []}}
END
while IFS=';' read -r stopped bound query; do
    query=${query//REQUESTS/http_requests_total}
    cat >"$work/own.yaml" <<END
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: shop}, spec: {provider: istio, service: {port: 80},
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}, analysis: {interval: 1m, threshold: 2, stepWeights: [10, 50], metrics: [
    {name: request-success-rate, thresholdRange: {min: 99}}, {name: own, thresholdRange: {$bound}, templateRef: {name: own}}]}}}
---
{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: own}, spec: {provider: {type: prometheus, address: "http://prometheus"},
  query: '${query//NEW/pod=~\"shop-[0-9a-z]+-[0-9a-z]+\"}'}}
END
    "$coalmine" test "$work/own.yaml" "$work/series.yaml" >"$work/out" 2>&1
    [ $? = "$stopped" ] || fail "test of $query: $(cat "$work/out")"
    "$coalmine" sweep "$work/own.yaml" "$work/series.yaml" --error-rate 0 --rps 100 --runs 10 -o json >"$work/out"
    jq -e ".cells[0].rollback.p == $stopped" "$work/out" >/dev/null || fail "sweep of $query: $(cat "$work/out")"
done <<'END'
1;max: 5;100 * sum(rate(REQUESTS{NEW,code!="404"}[1m])) / sum(rate(REQUESTS{NEW}[1m]))
0;max: 5;100 - 100 * sum(rate(REQUESTS{NEW,code!="404"}[1m])) / sum(rate(REQUESTS{NEW}[1m]))
1;max: 1;100 - sum(rate(REQUESTS{NEW,code!~"5.."}[1m])) / sum(rate(REQUESTS{NEW}[1m]))
1;min: 99;100 * sum by (pod) (rate(REQUESTS{NEW,code!~"5.."}[1m])) / sum(rate(REQUESTS{NEW}[1m]))
1;min: 99;100 * sum(rate(REQUESTS{NEW,code!~"5.."}[1m])) / sum(increase(REQUESTS{NEW}[1m]))
1;min: 99;100 * sum(rate(REQUESTS{NEW,code!~"5.."}[1m])) / sum(rate(REQUESTS[1m]))
1;min: 99;100 * sum(rate(REQUESTS{NEW,method="GTE",code!~"5.."}[1m])) / sum(rate(REQUESTS{NEW,method="GTE"}[1m]))
0;min: 99;100 * sum(rate(REQUESTS{NEW,method="GET",code!~"5.."}[1m])) / sum(rate(REQUESTS{NEW,method="GET"}[1m]))
1;max: 5;sum(rate(container_cpu_usage_seconds_total{pod=~"{{ target }}-canary-.*"}[1m]))
0;max: 5;sum(rate(container_cpu_usage_seconds_total{NEW}[1m]))
1;max: 5;sum(increase(REQUESTS{NEW,code=~"5.."}[1m]))
0;max: 5;sum(increase(REQUESTS{NEW,code=~"5.."}[1m])) or vector(0)
1;max: 0.9;histogram_quantile(0.99, sum by (le) (rate(http_seconds_count{NEW}[1m])))
1;max: 0.9;histogram_quantile(99, sum by (le) (rate(http_seconds_bucket{NEW}[1m])))
1;max: 0.3;histogram_quantile(0.99, sum by (le) (rate(http_seconds_bucket{NEW}[1m])))
0;max: 0.9;histogram_quantile(0.99, sum by (le) (rate(http_seconds_bucket{NEW}[1m])))
END
# check knows every label by which the simulator tells the versions apart. A Service's `app` may end in -canary.
for case in k8s_pod_name:1 dst_deployment:1 app:0; do
    sed "s/destination_workload=~\"{{ target }}/${case%:*}=~\"{{ target }}-canary.*/" "$here/istio.yaml" | "$coalmine" check - >"$work/out"
    [ "$(grep -c -m1 CM412 "$work/out")" = "${case#*:}" ] || fail "CM412 for $case: $(cat "$work/out")"
done
# The mean of two statuses is no count of requests, so a sweep must not promise that it stops errors.
sed -E '/histogram_quantile/!s/sum\(rate/avg(rate/' "$here/istio.yaml" | "$coalmine" sweep - --runs 10 -o json | grep -q 'no share of the requests' ||
    fail 'a sweep takes a quotient of means for a success rate'

# The built-in duration of ingress-nginx is a mean: 283.8 ms here, where the 99th percentile is 750 ms.
cat >"$work/mean.yaml" <<'END'
canary:
  provider: nginx
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: podinfo}
  analysis: {interval: 1m, threshold: 2, maxWeight: 30, stepWeight: 10, metrics: [{name: request-duration, thresholdRange: {max: 500}, interval: 1m}]}
model: {requests: 100, versions: {v2: {latency: {p50: 187ms, p99: 750ms}}}}
END
"$coalmine" simulate "$work/mean.yaml" | grep -q '✓ request-duration 28[34]' || fail "the mean of nginx: $("$coalmine" simulate "$work/mean.yaml")"
# With a median of 50 ms and a 99th percentile of 200 ms, the mean is 59.7 ms. It reaches 500 ms at a slowdown of 8.4.
for pair in 7:0 10:1; do
    for mode in bucketed count; do
        "$coalmine" sweep "$work/mean.yaml" --latency 50,200 --slowdown "${pair%:*}" --error-rate 0 --rps 100 --runs 50 --latency-metric "$mode" -o json |
            jq -e ".cells[0].rollback.p == ${pair#*:}" >/dev/null || fail "sweep of a mean ($mode), ${pair%:*} times slower"
    done
done
exit $failed
