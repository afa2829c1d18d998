#!/usr/bin/env bash
# The commands of docs/operations/backup.md with the profile flagger-1.44, for a backup from the middle of a release.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/until.sh"
. "$root/tests/support/page.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
command -v jq >/dev/null || skip 'jq is missing'
export PATH=$tools:$PATH KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache

has() { [ "$(kubectl -n shop get "$1" -o "jsonpath={$2}")" = "$3" ]; } # OBJECT PATH VALUE
follow() { # HEADING; the page tells its reader to add the kinds of their routes
    page_commands "$root/docs/operations/backup.md" "$1" | sed 's/,deployments /,deployments,virtualservices,ingresses /' >commands
    bash -euo pipefail commands
}
new_cluster() {
    rm -f url "$KUBECONFIG"
    "$coalmine" cluster --port 0 --apply "$root/crds" --apply "$root/docs/start/playground-istio.yaml" --write-kubeconfig "$KUBECONFIG" >url &
    until_true test -s url
    kubectl create namespace shop
    "$coalmine" operator --kubeconfig "$KUBECONFIG" --address 127.0.0.1 --port 0 --profile flagger-1.44 --control-loop-interval 1s \
        --metrics-server "$(grep -o 'http://[0-9.:]*' url)/prometheus" 2>log &
}
application() { # PROVIDER, which is also its name
    kubectl -n shop create -f - <<END
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1}, spec: {replicas: 2, selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: app, image: 'app:1'}]}}}}
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: $1}, spec: {rules: [{host: $1.test, http: {paths: [
  {path: /, pathType: Prefix, backend: {service: {name: $1, port: {number: 80}}}}]}}]}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: $1}, spec: {provider: $1, service: {port: 80},
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: $1},
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}, analysis: {interval: 10s, threshold: 2, stepWeight: 1, maxWeight: 90}}}
END
}
has_traffic() { [ "$(kubectl -n shop get canary "$1" -o 'jsonpath={.status.canaryWeight}')" -gt 0 ]; }

test_all_requests_reach_the_pods_of_the_primary() {
    trap 'jobs -p | xargs kill 2>/dev/null || true' EXIT
    new_cluster
    application istio
    application nginx
    for name in istio nginx; do
        until_true has canary/$name .status.phase Initialized
        kubectl -n shop set image deployment/$name app=app:2
    done
    for name in istio nginx; do until_true has_traffic $name; done
    follow 'Back up'
    jobs -p | xargs kill
    wait
    new_cluster
    follow "With Flagger's profile"
    follow Restore
    has virtualservice/istio '.spec.http[0].route[*].weight' '100 0'
    for name in istio nginx; do
        until_true has canary/$name .status.phase Initialized
        has service/$name .spec.selector.app $name-primary
        has deployment/$name-primary .status.readyReplicas 2
        has deployment/$name-primary '.spec.template.spec.containers[0].image' app:1
    done
    has virtualservice/istio '.spec.http[0].route[*].weight' '100 0'
    has ingress/nginx-canary '.metadata.annotations.nginx\.ingress\.kubernetes\.io/canary-weight' 0
}

run_cases
