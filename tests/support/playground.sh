# shellcheck shell=bash disable=SC2154 # cases.sh sets $coalmine, $root and $work
# A simulated cluster with an operator, for the cases of one script. Source it after cases.sh.
#   playground_start NAME...   each name is a Deployment with the image shop:1, and an installed Canary
# The operator has the profile $profile, if that is set, and the process id $operator.
# The cluster also gets the file $more_crds, if that is set. The objects are in $namespace, or else in default.
. "$root/tests/support/until.sh"
export KUBECONFIG=$work/kubeconfig
started=() namespace=${namespace:-default}
trap 'kill "${started[@]}" 2>/dev/null; wait; rm -rf "$work"' EXIT

playground_start() {
    local name
    { [ "$namespace" = default ] || echo "{apiVersion: v1, kind: Namespace, metadata: {name: $namespace}}"; } >"$work/objects.yaml"
    for name in "$@"; do
        cat <<YAML
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: $name, namespace: $namespace}, data: {mode: a}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: $name, namespace: $namespace}, spec: {selector: {matchLabels: {app: $name}},
    template: {metadata: {labels: {app: $name}}, spec: {containers: [{name: app, image: "shop:1", envFrom: [{configMapRef: {name: $name}}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: $name, namespace: $namespace}, spec: {provider: kubernetes, service: {port: 80},
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: $name}, analysis: {interval: 10s, threshold: 1, iterations: 30}}}
YAML
    done >>"$work/objects.yaml"
    "$coalmine" cluster --port 0 --apply "$root/crds" ${more_crds:+--apply "$more_crds"} --apply "$work/objects.yaml" --write-kubeconfig "$KUBECONFIG" >"$work/url" 2>"$work/cluster.log" &
    started+=($!)
    until_true test -s "$work/url" || fail "no cluster: $(cat "$work/cluster.log")"
    api=$(grep -o 'http://[^ ]*' "$work/url" | head -n 1)
    "$coalmine" operator --port 0 --profile "${profile:-default}" 2>"$work/operator.log" &
    operator=$!
    started+=("$operator")
    for name in "$@"; do
        until_true has_phase "$name" Initialized || fail "$name is not installed: $(tail "$work/operator.log")"
    done
}

canary_of() { curl -sf "$api/apis/flagger.app/v1beta1/namespaces/$namespace/canaries/$1"; }
has_phase() { [ "$(canary_of "$1" | jq -r .status.phase)" = "$2" ]; } # NAME PHASE
merge() { curl -sf -o /dev/null -X PATCH -H 'Content-Type: application/merge-patch+json' -d "$2" "$api/$1"; } # PATH JSON
edit_canary() { merge "apis/flagger.app/v1beta1/namespaces/$namespace/canaries/$1" "$2"; } # NAME JSON
deploy() { # NAME IMAGE [never]: with `never`, its pods do not get ready
    merge "apis/apps/v1/namespaces/$namespace/deployments/$1" "$(jq -nc --arg name "$1" --arg image "$2" --arg ready "${3-}" '{spec: {template: {
        metadata: {labels: {"test/ready": (if $ready == "" then null else $ready end)}},
        spec: {containers: [{name: "app", image: $image, envFrom: [{configMapRef: {name: $name}}]}]}}}}')"
}
