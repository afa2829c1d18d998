#!/usr/bin/env bash
# The analysis that `init --prometheus` writes for services of all sizes, on a real Prometheus. `sweep` and `audit` judge it.
if ! command -v promtool >/dev/null || ! command -v prometheus >/dev/null; then
    echo "no prometheus"
    exit 77
fi
# shellcheck source=tests/sources/common.sh
. "$(dirname "$0")/common.sh"
now=$(($(date +%s) / 60 * 60))
until=(--until "$(date -u -d "@$now" +%FT%TZ)")
failed=0
fail() { echo "FAILED $*"; failed=1; }

# series NAME RPS HOURS [LABELS]: a steady service, of whose requests 0.1 % fail
series() {
    awk -v name="$1" -v rps="$2" -v past="$(($3 * 3600))" -v now="$now" -v labels="${4:-namespace=\"shop\",pod=\"$1-5d4f8b7c9-x2k4p\"}" \
        -v counter="${COUNTER:-http_requests_total}" 'BEGIN {
        for (code = 200; code <= 500; code += 300)
            for (t = 20; t <= past + 600; t += 20)
                printf "%s{%s,path=\"/items\",status=\"%d\"} %d %d\n", counter, labels, code, t * rps * (code == 200 ? 0.999 : 0.001), now - past + t
    }'
}
{
    series tiny 0.05 26 && series quiet 0.2 26 && series small 0.5 26 && series medium 5 26 && series busy 50 26 && series young 0.5 1 && series scaled 1.8 13
    COUNTER=nginx_ingress_controller_requests series site 3 1 'namespace="shop",ingress="site"'
    echo '# EOF'
} >"$dir/history"
promtool tsdb create-blocks-from openmetrics --max-block-duration=1000h "$dir/history" "$dir/data" >"$dir/server.log" 2>&1 || fail "promtool: $(cat "$dir/server.log")"
echo 'global: {}' >"$dir/prometheus.yaml"
prometheus --config.file="$dir/prometheus.yaml" --storage.tsdb.path="$dir/data" --web.listen-address="127.0.0.1:$port" >"$dir/server.log" 2>&1 &
server=$!
until_true curl -fs "$address/-/ready"

init() { # NAME [OPTION]...: for a Deployment of two pods
    name=$1
    cat >"$dir/app.yaml" <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $name, namespace: shop}, spec: {replicas: 2, selector: {matchLabels: {app: $name}},
  template: {metadata: {labels: {app: $name}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}}}}
END
    "$coalmine" init "$dir/app.yaml" --prometheus "$address" "${@:2}" >"$dir/canary.yaml" 2>"$dir/said"
    "$coalmine" check --fail-on warning "$dir/canary.yaml" >"$dir/checked" || fail "$name: $(cat "$dir/checked")"
}
says() { grep -qF -- "$1" "$dir/said" "$dir/canary.yaml" || fail "$name: no '$1' in: $(cat "$dir/said" "$dir/canary.yaml")"; }
# sweeps RPS ERRORS CONDITION: on the share that is rolled back, and the minutes of a promotion
sweeps() {
    "$coalmine" sweep "$dir/canary.yaml" "$dir/app.yaml" --rps "$1" --error-rate "$2" --runs 4000 -o json 2>"$dir/noted" |
        jq -c '.cells[0] | {stopped: .rollback.p, minutes: ((.durationSeconds.median // 0) / 60)}' >"$dir/swept"
    { [ -s "$dir/swept" ] && jq -e "$3" "$dir/swept" >/dev/null; } || fail "$name at $1 a second, $2 errors: $(cat "$dir/swept" "$dir/noted") is not $3"
}
usual_minutes() { sed -n 's/.*usually takes \([0-9]*\)m;.*/\1/p' "$dir/said"; }

for way in '' --in-place; do
    for service in small:0.5 medium:5 busy:50; do
        rps=${service#*:}
        init "${service%:*}" ${way:+"$way"}
        says 'req/s;' && says 'quick-revert: 24h'
        ! grep -q gather= "$dir/canary.yaml" || fail "$name $way: the default verdict meets the objective"
        sweeps "$rps" 0.001 ".stopped <= 0.02 and .minutes <= 30 and (.minutes - $(usual_minutes) | fabs) <= 2"
        sweeps "$rps" 0.05 '.stopped >= 0.95'
        "$coalmine" audit "$dir/canary.yaml" "$dir/app.yaml" --prometheus "$address" --history "$dir/$name$way.db" --since 1d "${until[@]}" --runs 4000 \
            --max-false-rollbacks 2% --catch 5% >"$dir/audited" 2>&1 || fail "audit of $name $way: $(cat "$dir/audited")"
    done
done
sweeps 50 0.001 '.minutes <= 5' # a busy service is not slowed

# With an autoscaler from 1 to 40 pods, the first step may get only a tenth of 1.8 requests a second, and it stays.
scaler() { # MINIMUM
    echo "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: scaled, namespace: shop},
      spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: scaled}, minReplicas: $1, maxReplicas: 40}}"
}
scaler 1 >"$dir/scaler.yaml"
for way in '' --in-place; do
    init scaled "$dir/scaler.yaml" ${way:+"$way"}
    says 'stepWeights: [10, 25, 50]'
    { echo --- && scaler 10; } >>"$dir/app.yaml"
    sweeps 1.8 0 '.stopped <= 0.02'
done

# With gather, a quiet hour takes longer, and is no likelier to be wrong.
init quiet
says 'gather='
sweeps 0.1 0.001 '.stopped <= 0.02 and .minutes > 30'
sweeps 0.1 0.05 '.stopped >= 0.95'

# No release of half an hour can meet the budget. What it says of the errors that get through is true.
init tiny
says 'a load test would help' && says 'thresholdRange: {min: 99}'
sweeps 0.05 0.001 '.stopped <= 0.02 and .minutes <= 31'
sweeps 0.05 "$(sed -n 's/.*errors below \([0-9]*\)% may get through.*/\1/p' "$dir/said").1%" '.stopped >= 0.95'

init young
says '0.50 req/s today' && says 'refit after a week'

# The count of a gateway names the side, although the metric's own query does not.
name=nginx
sed 's/, namespace: [a-z]*//' tests/golden/init/nginx.yaml | "$coalmine" init - -n shop --prometheus "$address" --queries \
    >"$dir/canary.yaml" 2>"$dir/said"
count=$(sed -n '/judge-requests.success-rate/,/^    coalmine.dev/{/^      /p}' "$dir/canary.yaml" | jq -Rs .)
counted() { # SIDE
    cat >"$dir/count.yaml" <<END
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: shop}, spec: {provider: nginx, service: {port: 80},
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: site},
  analysis: {interval: 1m, threshold: 3, stepWeights: [50], metrics: [{name: count, interval: 1m, threshold: 1000, templateVariables: {side: $1}, query: $count}]}}}
END
    "$coalmine" metric --canary "$dir/count.yaml" --metrics-server "$address" -o json count 2>"$dir/noted" | jq '.value // 0 | . / 10 | round'
}
[ "$(counted primary) $(counted canary)" = '18 0' ] || fail "tens of requests: $(counted primary) and $(counted canary): $(cat "$dir/noted")"
exit $failed
