#!/usr/bin/env bash
# The quick start of README.md works in a simulated cluster, and on files that are not its example. commands.sh compares what it prints for the example.
# The tutorials need real pods, so tests/node/tutorial runs them; only the hand-over and the steps for a chart are here.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/until.sh
. "$root/tests/support/until.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=${coalmine%/*}:$tools:$PATH KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache
command -v helm >/dev/null || skip 'no helm'

tutorial=docs/guides/first-canary.md
section() { cat "$root/README.md" "$root/$tutorial" "$root/docs/reference/hand-over.md" | sed -n "/^###* $1/,/^##/p"; }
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
    exits 0 bash -ec "$(block '4. Apply the Canary' 1)"
    equals "$(kubectl -n shop get service web -o 'jsonpath={.spec.selector.app}')" web-primary
    equals "$(kubectl -n shop get deployment web-primary -o 'jsonpath={.status.readyReplicas}')" 3
}

follow() { exits 0 bash -ec "$(block "$1" "$2")"; } # HEADING N
serving() { # the ready pods that the Service selects
    kubectl -n shop get pods -o json -l "$(kubectl -n shop get service web -o json | jq -r '.spec.selector | to_entries | map("\(.key)=\(.value)") | join(",")')" |
        jq '[.items[] | select(.metadata.deletionTimestamp == null and any(.status.conditions[]?; .type == "Ready" and .status == "True"))] | length'
}
test_the_hand_over_of_the_tutorial_keeps_every_pod() {
    trap 'jobs -p | xargs -r kill' EXIT
    rm -f "$KUBECONFIG"
    ln -s "$root/docs" .
    coalmine cluster --port 0 --apply "$root/crds" --write-kubeconfig "$KUBECONFIG" &
    until_true test -s "$KUBECONFIG"
    coalmine operator --address 127.0.0.1 --port 0 --mesh-provider kubernetes --metrics-server "$(kubectl config view -o 'jsonpath={..server}')/prometheus" &
    exits 0 bash -ec "$(block '2. Deploy the application' 1 | sed 's/sleep [0-9]*/sleep 0/')"
    step '1. Write a Canary' # the quick start's, because simulated pods have no series
    add_the_metric deploy/canary.yaml
    sed -i 's/^    interval: [0-9]*m/    interval: 10s/' deploy/canary.yaml
    follow '4. Apply the Canary' 1
    follow '4. Apply the Canary' 2
    exits 1 grep -E 'replicas:|kind: Service' deploy/app.yaml
    equals "$(serving)" 4
    equals "$(kubectl -n shop get deployment web -o 'jsonpath={.spec.replicas}')" 0
    equals "$(kubectl -n shop get service web -o 'jsonpath={.spec.selector.app}')" web-primary
    sed -i 's/^    interval: 10s/    interval: 1m/' deploy/canary.yaml
    exits 0 coalmine check --fail-on warning deploy/
}
test_the_lines_for_the_gateway_api_fit_the_end_of_its_canary() {
    local page=$root/docs/guides/providers.md
    ln -s "$root/docs" .
    eval "$(sed -n 's/^\$ \(coalmine init .*httproute\)/\1/p' "$page")" >canary.yaml
    sed '1,/^<!-- add to: canary.yaml -->$/d; /^```yaml$/d; /^```$/,$d' "$page" >>canary.yaml
    exits 0 coalmine check --fail-on warning canary.yaml
}
test_init_names_its_mode_as_the_page_that_chooses_one() {
    local words mode app=$root/docs/guides/shop
    while IFS='|' read -r words mode; do
        exits 0 bash -c "cd '$app' && coalmine init app.yaml $words"
        grep -E ": ${mode}[.,]" "$err"
        head -n 12 "$root/docs/start/choose.md" | grep -qiF "**$mode**"
    done <<END
|copy mode with replica-based steps
httproute.yaml|copy mode with a router
httproute.yaml --in-place|in-place mode
END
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
    mkdir tests
    section '5. Write a scenario' | sed '1,/^```yaml$/d; /^```$/,$d' >tests/errors.yaml
    step '5. Write a scenario'
    says 'analysis.threshold=4: 0 of 1 as expected'
}
test_the_example_exports_the_series_of_the_quick_start() {
    local series
    series=$(section '2. Add a metric' | sed -n 's|^+ *coalmine.dev/series: ||p')
    grep -qF "\"${series%count}%s " "$root/docs/guides/shop/app.yaml"
}
test_a_new_helm_chart_is_tested_and_checked() {
    helm create chart
    exits 0 eval "$(block 'Simulate and test a chart' 1)"
    exits 0 eval 'render | coalmine simulate -n shop - --errors 5%'
    says 'shop/web-chart: Succeeded'
    add_the_metric chart/templates/canary.yaml
    export -f render
    exits 0 bash -eo pipefail -c "$(block 'Simulate and test a chart' 2)"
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
