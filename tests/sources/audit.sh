#!/usr/bin/env bash
# coalmine audit gets back from Prometheus and VictoriaMetrics the very counts that were put in.
for program in promtool prometheus victoria-metrics; do
    command -v $program >/dev/null || { echo "no $program"; exit 77; }
done
# shellcheck source=tests/sources/common.sh
. "$(dirname "$0")/common.sh"
coalmine=$(realpath "$coalmine")
cd "$dir" || exit 1
end=$(($(date +%s) / 3600 * 3600 - 7200))
until=$(date -u -d "@$end" +%FT%TZ)

# Ten hours, scraped every 30 s: 600 requests a minute, of which 6 take longer than 250 ms. For 20 minutes half of them fail,
# and for 20 others half are slow. The pod restarts after an hour without data.
awk -v end=$end 'BEGIN {
    labels = "reporter=\"destination\",destination_workload_namespace=\"shop\",destination_workload=\"shop-primary\""
    split("100 250 500 1000 +Inf", le, " ")
    for (series = 1; series <= 7; series++) {
        n = 0
        for (at = end - 36600 + 7; at < end + 600; at += 30) {
            ago = (end - at) / 60
            if (ago > 60 && ago < 120) { n = 0; continue }
            failed = ago > 300 && ago < 320 ? 150 : 0
            slow = ago > 400 && ago < 420 ? 150 : 0
            if (series <= 2) {
                n += series == 1 ? 300 - failed : failed
                if (n > 0) printf "istio_requests_total{%s,response_code=\"%d\"} %d %d\n", labels, series == 1 ? 200 : 503, n, at
            } else {
                n += series <= 4 ? 297 - slow : series == 5 ? 300 - slow : 300
                printf "istio_request_duration_milliseconds_bucket{%s,le=\"%s\"} %d %d\n", labels, le[series - 2], n, at
            }
        }
    }
    print "# EOF"
}' >istio
# The same as APISIX and Knative report it. After the restart, Knative has another revision.
{
    grep -v '^#' istio
    sed -n 's/istio_requests_total{.*,response_code/apisix_http_status{route="shop_web-apisix-canary_all",code/p
        s/istio_request_duration_milliseconds_bucket{.*,le=/apisix_http_latency_bucket{type="request",route="shop_web-apisix-canary_all",le=/p' istio
    sed -n 's/istio_requests_total{.*,response_code/envoy_cluster_upstream_rq{envoy_cluster_name="shop\/knative-REV",envoy_response_code/p
        s/istio_request_duration_milliseconds_bucket{.*,le=/envoy_cluster_upstream_rq_time_bucket{envoy_cluster_name="shop\/knative-REV",le=/p' istio |
        awk -v end=$end '{ sub(/REV/, $3 < end - 5400 ? "00001" : "00002"); print }'
    echo '# EOF'
} >samples

canary() { # NAME METRICS
    cat <<Y
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: $1, namespace: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 2, maxWeight: 50, stepWeight: 10, metrics: [$2]}
Y
}
built_in='{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}, {name: request-duration, interval: 1m, thresholdRange: {max: 500}}'
{ canary shop "$built_in"; canary unknown "$built_in"; } >built-in.yaml
canary apisix "$built_in" | sed 's,provider: istio,provider: apisix\n  routeRef: {apiVersion: apisix.apache.org/v2\, kind: ApisixRoute\, name: web},' >apisix.yaml
canary knative "$built_in" | sed 's/provider: istio/provider: knative/; s,apps/v1,serving.knative.dev/v1,; s/Deployment/Service/' >knative.yaml
{
    canary shop '{name: errors, templateRef: {name: errors}, interval: 1m, thresholdRange: {max: 0.01}}'
    cat <<'Y'
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors, namespace: shop}
spec:
  provider: {type: prometheus, address: "http://prometheus.invalid:9090", secretRef: {name: source}}
  query: |
    (sum(rate(istio_requests_total{
      destination_workload=~"{{ target }}", response_code=~"5\\d{2}|503",
    }[{{ interval }}])) or vector(0)) / sum(rate(istio_requests_total{destination_workload=~"{{ target }}"}[{{ interval }}]))
---
apiVersion: v1
kind: Secret
metadata: {name: source, namespace: shop}
stringData: {username: ann, password: sesame}
Y
} >template.yaml

# holds NAME JQ ARGUMENT...
holds() {
    if "$coalmine" audit -o json --runs 1000 "${@:3}" >out 2>err && jq -e "$2" out >/dev/null; then
        echo "ok $1"
    else
        echo "FAILED $1: $(cat err out)"
        failed=1
    fi
}
says() { # NAME EXIT TEXT ARGUMENT...
    "$coalmine" "${@:4}" >out 2>&1
    if [ $? = "$2" ] && grep -q -- "$3" out; then echo "ok $1"; else echo "FAILED $1: $(cat out)"; failed=1; fi
}
# Nine hours of 36,000 requests, give or take the edges of the gap. Each bad stretch stops the releases of about 23 minutes.
counts='.canaries[0].history | (.requests - 324000 | fabs) < 1500 and (.failed - 6000 | fabs) <= 150 and (.secondsWithoutData - 3600 | fabs) <= 300'
both='.canaries[0].falseRollbacks | .p > 0.08 and .p < 0.095 and .byCause.errorBursts > 35 and .byCause.slowMinutes > 35'
past=(--since 10h --until "$until")

promtool tsdb create-blocks-from openmetrics --max-block-duration 24h samples data >server.log 2>&1
echo 'global: {}' >prometheus.yaml
prometheus --config.file=prometheus.yaml --storage.tsdb.path=data --web.listen-address="127.0.0.1:$port" --query.max-samples=1500 >server.log 2>&1 &
server=$!
until_true curl -fs "$address/-/ready"
holds 'Prometheus, in pieces that it accepts' "($counts) and ($both) and .canaries[0].history.scrapeSeconds == null" built-in.yaml --prometheus "$address" "${past[@]}"
cp out first.json
jq -e '.canaries[1] | select(.whyNotCode == "noSeries").whyNot | contains("has no series") and contains("unknown-primary")' out >/dev/null || { echo "FAILED a Canary without series"; failed=1; }
holds 'a template is turned to the primary' "$counts" template.yaml --prometheus "$address" "${past[@]}"
holds 'APISIX counts both versions' "($counts) and (.canaries[0].modelled | tostring | contains(\"matches the primary\"))" apisix.yaml --prometheus "$address" "${past[@]}"
holds "Knative's revisions add up" "($counts) and ($both)" knative.yaml --prometheus "$address" "${past[@]}"
says 'the past of one server is not taken for that of another' 4 'answers 404' audit template.yaml --prometheus "$address/other" "${past[@]}"
kill "$server"
wait
holds 'a second run needs no server' ". == $(jq -c '.canaries |= .[:1] | .notModelled = 0' first.json)" built-in.yaml --name shop --prometheus "$address" "${past[@]}"
holds 'nor does a colleague' ".canaries[0] == $(jq -c '.canaries[0]' first.json)" built-in.yaml --history history.db
says 'nor does sweep' 0 'promoted *4\.[0-9]%' sweep template.yaml --history history.db --runs 2000
says 'a server that is down is told once' 4 'shop/shop: request failed' audit built-in.yaml --prometheus "$address" --refresh

victoria-metrics -storageDataPath=victoria -httpListenAddr="127.0.0.1:$port" -search.maxPointsPerTimeseries=250 -httpAuth.username=ann -httpAuth.password=sesame >server.log 2>&1 &
server=$!
until_true curl -fs "$address/health"
awk '!/^#/ { print $1, $2, $3 "000" }' samples | curl -fs -u ann:sesame --data-binary @- "$address/api/v1/import/prometheus"
until_true sh -c "curl -fs -u ann:sesame $address/internal/force_flush && curl -fs -u ann:sesame '$address/api/v1/query?nocache=1&query=istio_request_duration_milliseconds_bucket&time=$end' | grep -q Inf"
holds 'VictoriaMetrics, with a login in the address' "($counts) and ($both)" built-in.yaml --prometheus "http://ann:sesame@127.0.0.1:$port" --db a.db "${past[@]}"
holds "with the template's Secret" "$counts" template.yaml --prometheus "$address" --db a.db "${past[@]}"
grep -q sesame a.db && { echo 'FAILED the password is in the database'; failed=1; }
says 'without a login' 4 'the server answers 401' audit built-in.yaml --prometheus "$address" --db b.db "${past[@]}"
says 'tune fetches by itself' 3 'In 9 hours of history, shop/shop has 4' tune template.yaml --prometheus "$address" --history c.db --runs 1000 "${past[@]}"
exit $failed
