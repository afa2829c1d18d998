#!/usr/bin/env bash
# VictoriaMetrics, which speaks Prometheus' API and more than PromQL.
command -v victoria-metrics >/dev/null || { echo "no victoria-metrics"; exit 77; }
# shellcheck source=tests/sources/common.sh
. "$(dirname "$0")/common.sh"
victoria-metrics -storageDataPath="$dir/data" -httpListenAddr="127.0.0.1:$port" >"$dir/server.log" 2>&1 &
server=$!
until_true curl -fs "$address/health"
now=$(date +%s)
for pod in a b; do
    for ((i = 0; i <= 102; i++)); do # 5 a second each, from two minutes ago until the test has surely ended
        echo "errors_total{pod=\"$pod\"} $((i * 50)) $(((now - 120 + i * 10) * 1000))"
    done
done >"$dir/points"
curl -fs --data-binary @"$dir/points" "$address/api/v1/import/prometheus"
until_true sh -c "curl -fs '$address/api/v1/query?query=errors_total' | grep -q 'pod.*pod'"

template 'type: prometheus' 'sum(rate(errors_total[1m]))'
expect 'a sum is one series' 1 10
behind=$("$coalmine" metric "$dir/template.yaml" --canary "$dir/canary.yaml" -o json | jq '(.at | fromdate) - (.until | fromdate)')
((behind > 0 && behind <= 30)) || { echo "FAILED the window ends ${behind}s before the query, not 30s" && failed=1; }
template 'type: prometheus' 'rate(errors_total[1m])'
expect 'a series for each pod is no answer' 4 'the query gives 2 series (pod=a and pod=b)'
template 'type: prometheus' 'sum(rate(errors_total)) default 0'
expect 'at any address, check refuses what is no PromQL' 3 CM403
sed -i '1i # coalmine: ignore-document CM403 the server speaks MetricsQL' "$dir/template.yaml"
expect 'MetricsQL is asked where it is meant' 1 10
template 'type: prometheus' 'sum(nothing)'
expect 'no series is no value' 1 'no values found'

# A young service with vmrange buckets. The server rounds a week's query down to the half hour, which may be before its first sample.
for ((i = 0; i <= 102; i++)); do
    for series in 'count{code="200"' 'count{code="404"' 'sum{code="200"' 'bucket{code="200",vmrange="8.799e-01...1.000e+00"'; do
        echo "http_request_duration_seconds_$series,namespace=\"shop\",pod=\"web-5d4f8b7c9-x2k4p\"} $((i * 50)) $(((now - 120 + i * 10) * 1000))"
    done
done | curl -fs --data-binary @- "$address/api/v1/import/prometheus"
until_true sh -c "curl -fs '$address/api/v1/query?nocache=1&query=http_request_duration_seconds_bucket' | grep -q pod"
said=$("$coalmine" init docs/guides/shop/app.yaml --prometheus "$address" 2>&1)
[[ $said == *'name: request-4xx-rate'*'as a histogram with the label'* ]] || { echo "FAILED init: $said" && failed=1; }
exit $failed
