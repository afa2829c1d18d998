#!/usr/bin/env bash
# Coalmine's part of docs/migrate/from-argo.md, with the real operator and the simulated cluster.
set -u
program=$(realpath "${BUILD:-build}")/coalmine
work=$(mktemp -d)
pids=()
trap 'kill "${pids[@]}" 2>/dev/null; wait; rm -rf "$work"' EXIT
fail() { echo "FAILED: $*"; tail -n 20 "$work/operator.log"; exit 1; }
get() { curl -sf "$api/$1" | jq -r "$2"; }
await() { # PATH FILTER: until the filter is true; users must have ready pods all the while
    local end=$((SECONDS + 90))
    while [ $SECONDS -lt $end ]; do
        [ -z "${serving:-}" ] || has_ready_pods || has_ready_pods || fail "the Service selects no ready pods"
        [ "$(get "$1" "$2")" = true ] && return
        sleep 0.3
    done
    fail "never $2 in $1"
}
has_ready_pods() { [ "$(get "$apps/$(get "$service" .spec.selector.app)" '.status.readyReplicas > 0')" = true ]; }
apps=apis/apps/v1/namespaces/prod/deployments service=api/v1/namespaces/prod/services/shop canaries=apis/flagger.app/v1beta1/namespaces/prod/canaries

{ printf 'apiVersion: v1\nkind: Namespace\nmetadata: {name: prod}\n---\n'; "$program" convert docs/migrate/rollout.yaml 2>/dev/null; } >"$work/all.yaml"
awk -v dir="$work" 'BEGIN { RS = "---\n" } /kind: Canary/ { print >dir "/canary.yaml"; next } /kind: MetricTemplate/ { print >dir "/template.yaml"; next }
    { printf "---\n%s", $0 >dir "/app.yaml" }' "$work/all.yaml"
"$program" cluster --port 0 --write-kubeconfig "$work/kube.yaml" --apply crds/canary.yaml --apply crds/metrictemplate.yaml --apply crds/alertprovider.yaml \
    --apply "$work/app.yaml" >"$work/url" 2>&1 &
pids+=($!)
for _ in $(seq 300); do [ -s "$work/kube.yaml" ] && grep -q http:// "$work/url" && break; sleep 0.1; done
api=$(grep -om 1 'http://[0-9.:]*' "$work/url")
# No release runs here, so the cluster's own address stands in for the metrics server.
"$program" operator --kubeconfig "$work/kube.yaml" --address 127.0.0.1 --port 0 --metrics-server "$api" >"$work/operator.log" 2>&1 &
pids+=($!)
await "$apps/shop" '.status.readyReplicas == 4'
serving=1
apply() { curl -sS --fail-with-body -o "$work/answer" -X PATCH -H 'Content-Type: application/apply-patch+yaml' --data-binary @- "$api/$1?fieldManager=test" || fail "$(cat "$work/answer")"; }
apply "${canaries%/*}/metrictemplates/shop-success" < <(sed "s|http://prometheus.monitoring:9090|$api|" "$work/template.yaml")
apply "$canaries/shop" < <(sed 's/^    interval: 1m/    interval: 10s/' "$work/canary.yaml")
await "$canaries/shop" '.status.phase == "Initialized"'
await "$service" '.spec.selector == {app: "shop-primary"} and .spec.ports[0].port == 80 and .spec.ports[0].targetPort == "http"'
await "$apps/shop-primary" '.status.readyReplicas == 4'

curl -sf -o /dev/null -X DELETE "$api/$canaries/shop"
await "$apps" '[.items[].metadata.name] == ["shop"]'
await "$service" '.spec.selector == {app: "shop"}'
await "$apps/shop" '.status.readyReplicas == 4'
echo "a converted application moves to the primary and back, and always has ready pods"
