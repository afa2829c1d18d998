#!/usr/bin/env bash
# Prometheus with ten minutes of history: templates, built-in checks, inline queries, and the past.
command -v promtool >/dev/null && command -v prometheus >/dev/null || { echo "no prometheus"; exit 77; }
# shellcheck source=tests/sources/common.sh
. "$(dirname "$0")/common.sh"
now=$(date +%s)
{   # 97 of 100 requests succeed, and 80 of 100 until five minutes ago
    echo '# TYPE istio_requests_total counter'
    for code in 200 500; do
        n=0
        for ((at = now - 600; at <= now + 900; at += 10)); do
            good=$((at > now - 300 ? 970 : 800))
            n=$((n + (code == 200 ? good : 1000 - good)))
            echo "istio_requests_total{reporter=\"destination\",destination_workload_namespace=\"shop\",destination_workload=\"shop\",response_code=\"$code\"} $n $at"
        done
    done
    echo '# EOF'
} >"$dir/history"
promtool tsdb create-blocks-from openmetrics "$dir/history" "$dir/data" >"$dir/server.log" 2>&1
echo 'global: {}' >"$dir/prometheus.yaml"
prometheus --config.file="$dir/prometheus.yaml" --storage.tsdb.path="$dir/data" --web.listen-address="127.0.0.1:$port" >"$dir/server.log" 2>&1 &
server=$!
until_true curl -fs "$address/-/ready"

good='100 * sum(rate(istio_requests_total{destination_workload="{{ target }}",response_code="200"}[{{ interval }}])) / sum(rate(istio_requests_total{destination_workload="{{ target }}"}[{{ interval }}]))'
template 'type: prometheus' "$good"
expect 'a template is rendered for the Canary' 0 97
expect 'as of ten minutes ago less one' 0 80 --at "$(date -u -d "@$((now - 400))" +%FT%TZ)"
template 'type: prometheus' 'sum(nothing)'
expect 'no series is no value' 1 'no values found'
template 'type: prometheus' 'sum('
expect 'a mistake in the query is refused as check refuses it' 3 'CM403'

# ask NAME EXIT TEXT ARGUMENT...: what people read
ask() {
    local name=$1 want=$2 text=$3 got rc
    shift 3
    got=$("$coalmine" metric --canary "$dir/canary.yaml" --metrics-server "$address" "$@" 2>&1)
    rc=$?
    [ $rc = "$want" ] && [[ $got == *"$text"* ]] && { echo "ok $name"; return; }
    echo "FAILED $name: exit $rc, expected $want and '$text'; got:"
    echo "$got"
    failed=1
}
ask 'a built-in check that the Canary does not have' 0 '✓ request-success-rate  97%' request-success-rate
ask 'what was measured is told with its window' 0 'window   1m, from 20' request-success-rate
ask 'a built-in check without series' 1 'no values found' request-duration
ask 'a name that is nearly one' 2 "did you mean errors?" erors
ask 'a watch counts what a rollback counts' 1 'Failed checks: 1 of the 5 that roll back' --checks 1 --watch request-duration
template 'type: prometheus' "$good"
cat "$dir/template.yaml" - "$dir/canary.yaml" >"$dir/all.yaml" <<<---
[ "$("$coalmine" metric "$dir/all.yaml" --canary "$dir/all.yaml" -o json | wc -l)" = 1 ] || { echo "FAILED a file named twice is asked twice"; failed=1; }

# A part of its data is elsewhere, and nobody answers there: Prometheus answers with the rest, and warns.
kill $server
wait $server
printf 'global: {}\nremote_read: [{url: "http://127.0.0.1:%s/read", read_recent: true}]\n' "$(tests/cluster/free_port)" >"$dir/prometheus.yaml"
prometheus --config.file="$dir/prometheus.yaml" --storage.tsdb.path="$dir/data" --web.listen-address="127.0.0.1:$port" >"$dir/server.log" 2>&1 &
server=$!
until_true curl -fs "$address/-/ready"
expect 'a part of the data decides nothing' 4 'only a part of the data was read'
expect 'but to Flagger' 0 97 --profile flagger-1.44
exit $failed
