#!/usr/bin/env bash
# `removable` lists the Service and the route of an application that was deleted after its Canary, and its commands delete them.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=$tools:$PATH KUBECONFIG=config KUBECACHEDIR=cache

application() { # NAME
    printf -- '---\n%s\n' "{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, namespace: default}, spec: {selector: {matchLabels: {app: $1}},
        template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: app, image: 'web:v1'}]}}}}" \
        "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: $1, namespace: default}, spec: {provider: istio, service: {port: 80},
        targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}, analysis: {interval: 1s, threshold: 1, iterations: 1}}}"
}
istio_kind() { # KIND
    printf -- '---\n%s\n' "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: ${1,,}s.networking.istio.io},
        spec: {group: networking.istio.io, scope: Namespaced, names: {kind: $1, plural: ${1,,}s}, versions: [{name: v1beta1, served: true, storage: true,
        schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}"
}

test_what_a_deleted_deployment_has_left_is_listed() {
    trap 'kill $(jobs -p); wait' EXIT
    { istio_kind VirtualService && istio_kind DestinationRule; } >istio.yaml
    { application gone && application stays; } >apps.yaml
    "$coalmine" cluster --address 127.0.0.1 --port 0 --write-kubeconfig config --apply "$root/crds" --apply istio.yaml --apply apps.yaml >url &
    until [ -s url ] && [ -s config ]; do kill -0 $! || fail 'no cluster'; sleep 0.1; done
    "$coalmine" operator --kubeconfig config --address 127.0.0.1 --port 0 --metrics-server "$(grep -om1 'http://[^ ]*' url)/prometheus" &
    kubectl wait canary/gone canary/stays --for=jsonpath='{.status.phase}'=Initialized --timeout=2m
    kubectl delete canary/gone canary/stays
    kubectl wait deployment/gone-primary deployment/stays-primary --for=delete --timeout=2m
    kubectl delete deployment/gone

    exits 0 "$coalmine" removable
    says 'Service default/gone was made by a Canary that is gone'
    says 'VirtualService default/gone was made by a Canary that is gone'
    does_not_say stays
    grep '^  kubectl' "$out" | bash -e
    equals "$(kubectl get services,virtualservices -o name | grep -E 'gone|stays' | paste -sd' ')" 'service/stays virtualservice.networking.istio.io/stays'
}

run_cases
