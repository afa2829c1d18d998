#!/usr/bin/env bash
# The quick start of README.md and the tutorial work on files that are not their example. commands.sh compares what they print for the example.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/until.sh
. "$root/tests/support/until.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=${coalmine%/*}:$tools:$PATH KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache
command -v helm >/dev/null || skip 'no helm'

section() { cat "$root/README.md" "$root/docs/guides/first-canary.md" | sed -n "/^###* $1/,/^##/p"; }
step() { # HEADING: run the commands of its console block
    exits 0 bash -ec "$(section "$1" | sed -n 's/^\$ //p')"
}
block() { # HEADING N: the commands of its N-th sh block
    section "$1" | awk -v wanted="$2" '/^```$/ { inside = 0 } inside; /^```sh$/ { inside = ++count == wanted }'
}
add_the_metric() { "$root/tests/docs/edit.pl" "$root/README.md" "$1"; }

test_a_plain_deployment_and_service_reach_the_operator() {
    trap 'jobs -p | xargs -r kill' EXIT
    mkdir deploy
    coalmine cluster --port 0 --apply "$root/crds" --write-kubeconfig "$KUBECONFIG" &
    until_true test -s "$KUBECONFIG"
    kubectl -n shop create deployment web --image web:1 --port 8080 --replicas 3 --dry-run=client -o yaml >deploy/deployment.yaml
    kubectl -n shop create service clusterip web --tcp 80:8080 --dry-run=client -o yaml >deploy/service.yaml
    kubectl create namespace shop
    kubectl apply -f deploy

    step '1. Write a Canary'
    exits 0 coalmine simulate deploy/ --errors 5%
    says 'shop/web: Succeeded'
    add_the_metric deploy/canary.yaml
    step '3. Simulate a bad release'
    says 'request-success-rate 95.00% < min 99%'
    says 'shop/web: Failed'
    step '4. Test and check it'
    says 'stops 50% errors and 5% errors'
    exits 0 coalmine check --fail-on warning deploy

    sed -i 's/^    interval: [0-9]*m/    interval: 10s/' deploy/canary.yaml # the takeover lasts one interval
    coalmine operator --address 127.0.0.1 --port 0 --metrics-server "$(kubectl config view -o 'jsonpath={..server}')/prometheus" &
    exits 0 bash -ec "$(block '5. Apply the Canary' 1)"
    says Initialized
    equals "$(kubectl -n shop get service web -o 'jsonpath={.spec.selector.app}')" web-primary
    equals "$(kubectl -n shop get deployment web-primary -o 'jsonpath={.status.readyReplicas}')" 3
}
test_the_second_edit_closes_the_latency_gap() {
    mkdir deploy
    cp "$root/docs/guides/shop/app.yaml" deploy
    step '1. Write a Canary'
    add_the_metric deploy/canary.yaml
    exits 1 grep -i 'only a version that crashes' deploy/canary.yaml
    section '4. Test and check it' | sed '/^```diff/i <!-- edit: deploy/canary.yaml -->' >step.md
    "$root/tests/docs/edit.pl" step.md deploy/canary.yaml
    step '4. Test and check it'
    says 'stops 50% errors, 5% errors and 10x latency'
    says 'no findings'
}
test_a_new_helm_chart_is_tested_and_checked() {
    helm create chart
    exits 0 eval "$(block 'From a Helm chart' 1)"
    exits 0 eval 'render | coalmine simulate -n shop - --errors 5%'
    says 'shop/web-chart: Succeeded'
    add_the_metric chart/templates/canary.yaml
    export -f render
    exits 0 bash -eo pipefail -c "$(block 'From a Helm chart' 2)"
    says 'shop/web-chart: Failed'
    says 'stops 50% errors and 5% errors'
}
test_the_route_of_a_new_chart_is_in_the_namespace_of_its_release() {
    helm create chart
    helm template web ./chart -n shop --set httpRoute.enabled=true >rendered.yaml
    exits 0 coalmine init -n shop rendered.yaml
    does_not_say CM722
}
run_cases
