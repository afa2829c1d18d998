#!/usr/bin/env bash
# "Move to the default profile" of docs/migrate/from-flagger.md, typed as printed, with one Canary at rest and one in the middle of a release.
# The chart's pod is simulated, so the operator runs here with that pod's arguments. Skipped without kubectl and Helm.
. "$(dirname "$0")/../support/cases.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
PATH=$(dirname "$coalmine"):$tools:$PATH
command -v helm >/dev/null || skip 'no helm'
. "$root/tests/support/page.sh"
. "$root/tests/support/playground.sh"
export HOME=$work REGISTRY=registry.example.com
page=$root/docs/migrate/from-flagger.md
cd "$work" && ln -s "$root/charts" charts || exit 1

app() { # NAME SERVICE: its pods are slow to become available, and its gate stays closed
    cat <<END
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, namespace: default}, spec: {replicas: 3, minReadySeconds: 3,
    selector: {matchLabels: {app: $1}}, template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: app, image: "shop:1"}]}}}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: $1, namespace: default}, spec: {provider: traefik, service: {$2},
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}, analysis: {interval: 10s, threshold: 5, stepWeights: [50],
    webhooks: [{name: gate, type: confirm-promotion, url: "$api/closed"}]}}}
END
}
start_operator() {
    local -a args
    readarray -t args < <(kubectl -n flagger-system get deploy/coalmine -o json | jq -r '.spec.template.spec.containers[0].args[]')
    "$coalmine" operator "${args[@]}" --port 0 --metrics-server "$api/prometheus" 2>>operator.log &
    operator=$!
    started+=("$operator")
}
route_has() { kubectl get traefikservice "$1" -o json | jq -e "any(.spec.weighted.services[]; $2)"; } # NAME CONDITION
has_ticked() { [ "$(curl -sf "http://127.0.0.1:$(sed -n 's/^listening on port //p' operator.log | tail -n 1)/metrics" |
    awk '/^coalmine_ticks_total/ {n += $2} END {print n + 0}')" -ge 2 ]; }

cat >cluster.yaml <<'END'
--- {apiVersion: v1, kind: Namespace, metadata: {name: flagger-system}}
--- {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: traefikservices.traefik.io}, spec: {group: traefik.io,
    scope: Namespaced, names: {plural: traefikservices, kind: TraefikService}, versions: [{name: v1alpha1, served: true, storage: true,
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
END
"$coalmine" cluster --port 0 --apply "$root/crds" --apply cluster.yaml --write-kubeconfig "$KUBECONFIG" >url 2>cluster.log &
started+=($!)
until_true test -s url || fail "no cluster: $(cat cluster.log)"
api=$(grep -o 'http://[^ ]*' url | head -n 1)
{ app idle 'port: 443, portName: grpc' && app busy 'port: 80'; } | kubectl apply -f - >/dev/null || fail 'the applications are refused'
echo '{}' >flagger.yaml
page_commands "$page" 'Switch to Coalmine' | sed -e ':a' -e '/\\$/{N;s/\\\n//;ba' -e '}' | grep '^helm upgrade ' >switch
exits 0 sh -e switch
start_operator
for name in idle busy; do until_true has_phase $name Initialized || fail "$name is not installed: $(tail operator.log)"; done
exits 0 kubectl set image deploy/busy app=shop:2
until_true route_has busy '.name == "busy-canary" and .weight == 50' || fail "no release: $(tail operator.log)"
! route_has idle .scheme >/dev/null || fail "Flagger's profile wrote a scheme"

curl -sfN "$api/apis/apps/v1/namespaces/default/deployments?watch=1&resourceVersion=0" >watched &
started+=($!)
page_commands "$page" 'Move to the default profile' >move || fail 'the page has no commands'
exits 0 bash -euo pipefail move
cp "$out" said
kill "$operator"
wait "$operator"
start_operator
until_true route_has idle '.scheme == "h2c"' || fail "the operator keeps Flagger's profile: $(tail operator.log)"
until_true has_ticked || fail 'the operator does not tick'

test_check_warns_of_the_route_that_changes() {
    grep CM633 "$work/said"
}
test_explain_names_its_deviation_for_that_canary_alone() {
    equals "$(awk '/^default\// {name = $1} /^it would write different objects/ {print name, $6}' "$work/said")" 'default/idle: no-scheme'
}
test_the_running_release_keeps_its_weight() {
    route_has busy '.name == "busy-canary" and .weight == 50'
    equals "$(grep -c 'New revision detected' "$work/operator.log")" 1
}
test_all_pods_that_serve_stay_available() {
    equals "$(jq -rs '[.[].object | select(.metadata.name != "idle")] | group_by(.metadata.name)[] |
        "\(.[0].metadata.name)=\(map(.status.availableReplicas // 0) | min)"' "$work/watched" | xargs)" 'busy=3 busy-primary=3 idle-primary=3'
}
run_cases
