#!/usr/bin/env bash
# init, metric, audit and the operator log in to each managed Prometheus. The clouds are mocks on loopback (cloud.pl) before a real one.
if ! command -v promtool >/dev/null || ! command -v prometheus >/dev/null || ! perl -MDigest::SHA -e 1; then
    echo "no prometheus, or no Digest::SHA"
    exit 77
fi
# shellcheck source=tests/sources/common.sh
. "$(dirname "$0")/common.sh"
clouds=(google amazon azure) others=() now=$(date +%s)
trap 'kill "${others[@]}" 2>/dev/null; finish' EXIT
is() { # WHAT WANTED GOT
    if [[ $3 == *"$2"* ]]; then echo "ok $1"; else echo "FAILED $1: '$3' lacks '$2'" && failed=1; fi
}

# 998 of 1,000 requests succeed. Each cloud has a Deployment of its name.
for cloud in "${clouds[@]}"; do
    for code in 200:998 500:2; do
        awk -v series="http_requests_total{namespace=\"default\",pod=\"$cloud-5d4f8b7c9-x2k4p\",code=\"${code%:*}\"}" -v step="${code#*:}" -v now="$now" \
            'BEGIN { for (n = 1; n < 400; n++) print series, n * step, now - 10800 + n * 30 }'
    done
done | cat - <(echo '# EOF') >"$dir/history"
promtool tsdb create-blocks-from openmetrics "$dir/history" "$dir/data" >"$dir/server.log" 2>&1
echo 'global: {}' >"$dir/prometheus.yaml"
prometheus --config.file="$dir/prometheus.yaml" --storage.tsdb.path="$dir/data" --web.listen-address="127.0.0.1:$port" >"$dir/server.log" 2>&1 &
server=$!
until_true curl -fs "$address/-/ready"

declare -A mock
for cloud in "${clouds[@]}"; do
    mock[$cloud]=http://127.0.0.1:$(tests/cluster/free_port)
    tests/sources/cloud.pl "$cloud" "${mock[$cloud]##*:}" "$address" >>"$dir/$cloud.log" &
    others+=($!)
    until_true grep -q listening "$dir/$cloud.log"
done
echo of.the.kubelet >"$dir/identity"
echo given >"$dir/given"
export GCE_METADATA_HOST=${mock[google]#http://} CLOUDSDK_API_ENDPOINT_OVERRIDES_MONITORING=${mock[google]} \
    AWS_ENDPOINT_URL_STS=${mock[amazon]} AWS_ENDPOINT_URL_AMP=${mock[amazon]} AWS_REGION=eu-west-1 AWS_ROLE_ARN=reader \
    AWS_WEB_IDENTITY_TOKEN_FILE=$dir/identity AZURE_AUTHORITY_HOST=${mock[azure]}/ COALMINE_AZURE_MONITOR_URL=${mock[azure]} \
    AZURE_CLIENT_ID=client AZURE_TENANT_ID=tenant AZURE_FEDERATED_TOKEN_FILE=$dir/identity

# asks CLOUD TEXT VERB ARGUMENT...: it prints the text, after one login, and the store refuses nothing
asks() {
    : >"$dir/$1.log"
    is "$3 asks $1" "$2" "$("$coalmine" "${@:3}" 2>&1)"
    is '  with one login' '1 0' "$(grep -c ^login "$dir/$1.log") $(grep -c ^refused "$dir/$1.log")"
}
for cloud in "${clouds[@]}"; do
    store=${mock[$cloud]}/store
    cat >"$dir/$cloud.yaml" <<Y
apiVersion: apps/v1
kind: Deployment
metadata: {name: $cloud, namespace: default}
spec:
  selector: {matchLabels: {app: $cloud}}
  template: {metadata: {labels: {app: $cloud}}, spec: {containers: [{name: web, image: "web:1", ports: [{containerPort: 80}]}]}}
Y
    cat >"$dir/$cloud-canary.yaml" <<Y
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: $cloud, namespace: default, annotations: {coalmine.dev/series: http_requests_total status=code}}
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $cloud}
  service: {port: 80}
  analysis: {interval: 10s, threshold: 1, iterations: 2, metrics: [{name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}]}
Y
    asks "$cloud" '99.80% succeeded' init "$dir/$cloud.yaml" --prometheus "$store"
    asks "$cloud" 99.8 metric --canary "$dir/$cloud-canary.yaml" --metrics-server "$store" request-success-rate
    asks "$cloud" "default/$cloud" audit "$dir/$cloud-canary.yaml" --prometheus "$store" --since 2h --runs 100 --db "$dir/$cloud.db"
    : >"$dir/$cloud.log"
    is "a given token serves at $cloud" 99.8 "$("$coalmine" metric --canary "$dir/$cloud-canary.yaml" --metrics-server "$store" \
        --metrics-token-file "$dir/given" request-success-rate 2>&1)"
    is '  without a login' 0 "$(grep -c ^login "$dir/$cloud.log")"
done

address=${mock[azure]}/store
template 'type: azuremonitor' 'vector(62.5)'
expect 'a template of the type azuremonitor' 0 62.5
AZURE_CLIENT_ID=other expect 'a failed login is an unread metric' 4 'no token was given'
COALMINE_AZURE_MONITOR_URL='' expect 'a template cannot name a mock' 3 'needs an https address below'

# The operator: Google's store is its own server, Amazon's that of a Canary, and Azure's that of a template.
echo "  metricsServer: ${mock[amazon]}/store" >>"$dir/amazon-canary.yaml"
sed -i 's/name: request-success-rate/name: errors, templateRef: {name: errors}/; s/min: 99/min: 50/; s/, annotations: {[^}]*}//' "$dir/azure-canary.yaml"
sed -i 's/namespace: shop/namespace: default/' "$dir/template.yaml"
mkdir "$dir/all" && mv "$dir"/{google,amazon,azure}*.yaml "$dir/template.yaml" "$dir/all"
"$coalmine" cluster --port 0 --apply crds --apply "$dir/all" --write-kubeconfig "$dir/config" >"$dir/url" &
others+=($!)
until_true test -s "$dir/url"
"$coalmine" operator --kubeconfig "$dir/config" --address 127.0.0.1 --port 0 --control-loop-interval 1s \
    --metrics-server "${mock[google]}/store" 2>"$dir/server.log" &
others+=($!)
in_phase() { curl -s "$(cat "$dir/url")/apis/flagger.app/v1beta1/canaries" | jq -e "[.items[].status | select($1)] | length == 3"; }
until_true in_phase '.phase == "Initialized"'
is 'the operator logs in at its start' 'Connected to metrics server' "$(cat "$dir/server.log")"
for cloud in "${clouds[@]}"; do
    curl -so /dev/null -X PATCH -H 'Content-Type: application/merge-patch+json' -d '{"spec": {"template": {"metadata": {"annotations": {"v": "2"}}}}}' \
        "$(cat "$dir/url")/apis/apps/v1/namespaces/default/deployments/$cloud"
done
until_true in_phase '.iterations == 2 and .failedChecks == 0'
is 'it judges by the named series at google' 'pod=~"google-' "$(cat "$dir/google.log")"
is 'it judges by the named series at amazon' 'pod=~"amazon-' "$(cat "$dir/amazon.log")"
exit $failed
