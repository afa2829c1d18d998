#!/usr/bin/env bash
# The guide's commands keep `kubectl apply --prune` from deleting a Service that the operator has taken over.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=$tools:$PATH KUBECONFIG=config KUBECACHEDIR=cache KUBECTL_APPLYSET=true

service() { # NAME
    echo "--- {apiVersion: v1, kind: Service, metadata: {name: $1, labels: {part: shop}}, spec: {selector: {app: $1}, ports: [{name: http, port: 80}]}}"
}
hand_over() { # VERB_OF_THE_GUIDE OPTION_OF_APPLY...
    local apply=(kubectl -n shop apply --validate=false -f deploy --prune "${@:2}") uid selector
    trap 'kill $(jobs -p); wait' EXIT
    "$coalmine" cluster --address 127.0.0.1 --port 0 --write-kubeconfig config --apply "$root/crds" >url &
    until [ -s url ] && [ -s config ]; do kill -0 $! || fail 'no cluster'; sleep 0.1; done
    echo '{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop"}}' | kubectl create --validate=false -f -
    mkdir deploy
    echo "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, labels: {part: shop}}, spec: {selector: {matchLabels: {app: web}},
      template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: 'web:v1', ports: [{containerPort: 80}]}]}}}}" >deploy/app.yaml
    { service web && service unprotected; } >deploy/services.yaml
    sed -i 's/^--- /---\n/' deploy/*
    "${apply[@]}"
    exits 0 "$coalmine" init -n shop deploy
    sed 's/interval: 1m/interval: 10s/' "$out" | kubectl apply --validate=false -f -
    "$coalmine" operator --kubeconfig config --address 127.0.0.1 --port 0 --metrics-server "$(grep -om1 'http://[^ ]*' url)/prometheus" &
    kubectl -n shop wait canary/web --for=jsonpath='{.status.phase}'=Initialized --timeout=2m
    uid=$(kubectl -n shop get service/web -o jsonpath='{.metadata.uid}')

    grep -o "kubectl -n shop $1 service/web [^\`]*-\` |" "$root/docs/reference/hand-over.md" | tr -d '`|' | bash -e
    rm deploy/services.yaml
    exits 0 "${apply[@]}"
    equals "$(grep pruned "$out")" 'service/unprotected pruned'
    equals "$(kubectl -n shop get service/web -o jsonpath='{.metadata.uid}')" "$uid"
    selector=$(kubectl -n shop get service/web -o json | jq -r '.spec.selector | to_entries | map("\(.key)=\(.value)") | join(",")')
    equals "$(kubectl -n shop get pods -l "$selector" -o name | grep -c web-primary)" 1
}

test_pruning_by_a_label_keeps_the_service() { hand_over annotate -l part=shop --prune-allowlist=core/v1/Service; }
test_pruning_an_applyset_keeps_the_service() { hand_over label --applyset=shop; }

run_cases
