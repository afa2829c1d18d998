#!/usr/bin/env bash
# In a release in place, the Prometheus of `coalmine cluster` answers for the version that a query names. It knows named series.
set -eu
coalmine=${BUILD:-build}/coalmine
tools=$(tests/cluster/tools) || { echo "$tools"; exit 77; }
dir=$(mktemp -d)
export PATH=$tools:$PATH KUBECONFIG=$dir/kubeconfig KUBECACHEDIR=$dir/cache
"$coalmine" cluster --port 0 --write-kubeconfig "$KUBECONFIG" >"$dir/url" &
pid=$!
trap 'kill "$pid"; rm -rf "$dir"' EXIT
until [ -s "$dir/url" ]; do kill -0 "$pid"; sleep 0.05; done

cat >"$dir/canary.yaml" <<'Y'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: default, annotations: {coalmine.dev/in-place: "true"}}
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 2, stepWeights: [50], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 90}}]}
Y
kubectl create deployment web --image=web
kubectl rollout status deployment/web --timeout=2m
# minReadySeconds keeps the old pod beside the new one.
kubectl patch deployment web -p '{"spec":{"minReadySeconds":500,"template":{"metadata":{"labels":{"new":"yes"},"annotations":{"test/error-rate":"7%"}}}}}'
kubectl wait deployment/web '--for=jsonpath={.status.readyReplicas}=2' --timeout=2m

rate_of() { # SELECTOR of a ReplicaSet
    "$coalmine" metric --canary "$dir/canary.yaml" --metrics-server "$(kubectl config view -o 'jsonpath={..server}')/prometheus" -o json \
        --hash "$(kubectl get replicasets -l "$1" -o 'jsonpath={.items[0].metadata.labels.pod-template-hash}')" | jq .value
}
rates="$(rate_of '!new') $(rate_of new)"
[ "$rates" = "100 93" ] || { echo "FAILED - the old and the new version have the rates $rates, not 100 and 93"; exit 1; }

# Kubernetes cuts the names of this primary's pods within "-primary".
long=payments-reconciliation-gateway-eu-central-production
kubectl create deployment "$long-primary" --image=web
kubectl rollout status "deployment/$long-primary" --timeout=2m
found=$(curl -sk "$(kubectl config view -o 'jsonpath={..server}')/prometheus/api/v1/query" -G --data-urlencode \
    "query=sum(rate(requests_total{namespace=\"default\", pod=~\"$long-prim[0-9a-z]{5}\"}[1m]))" | jq '.data.result | length')
[ "$found" = 1 ] || { echo "FAILED - a primary with a long name has no value"; exit 1; }
# The operator posts a long query.
found=$(curl -sk "$(kubectl config view -o 'jsonpath={..server}')/prometheus/api/v1/query" --data-urlencode \
    "query=sum(rate(requests_total{namespace=\"default\", pod=~\"$long-prim[0-9a-z]{5}\"}[1m]))" | jq '.data.result | length')
[ "$found" = 1 ] || { echo "FAILED - a posted query has no value"; exit 1; }

# Series that an annotation names are answered too.
cat >"$dir/named.yaml" <<'Y'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: default, annotations: {coalmine.dev/series: shop_request_seconds_count status=code, coalmine.dev/weight-by: pods}}
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 90}}
      - {name: request-duration, thresholdRange: {max: 500}}
      - {name: request-4xx-rate, thresholdRange: {max: 5}}
Y
values=$("$coalmine" metric --canary "$dir/named.yaml" --prometheus "$(kubectl config view -o 'jsonpath={..server}')/prometheus" -o json | jq -sc 'map(.value)')
[ "$values" = "[93,100,0]" ] || { echo "FAILED - named series have the values $values, not 93 %, 100 ms and 0 %"; exit 1; }

# A DaemonSet has the same metrics.
kubectl apply -f - <<'Y'
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}, annotations: {test/error-rate: 4%}}
    spec: {containers: [{name: agent, image: agent}]}
Y
kubectl rollout status daemonset/agent --timeout=2m
sed 's/kind: Deployment, name: web/kind: DaemonSet, name: agent/; s|, coalmine.dev/weight-by: pods||; s/stepWeights: .*/iterations: 3/' "$dir/named.yaml" >"$dir/agent.yaml"
values=$("$coalmine" metric --canary "$dir/agent.yaml" --prometheus "$(kubectl config view -o 'jsonpath={..server}')/prometheus" -o json | jq -sc 'map(.value)')
[ "$values" = "[96,100,0]" ] || { echo "FAILED - a DaemonSet has the values $values, not 96 %, 100 ms and 0 %"; exit 1; }
