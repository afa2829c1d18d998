#!/usr/bin/env bash
# The primary's placement rules select its own pods, and `check` warns if the two sides cannot share a node.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

application() { # KIND POD-SPEC PORT [ANNOTATIONS]
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: $1, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {
  metadata: {labels: {app: web, name: web}}, spec: {$2 containers: [{name: web, image: web, ports: [{$3 containerPort: 80}]}]}}}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, annotations: {${4:-}}}, spec: {provider: kubernetes, service: {port: 80},
  targetRef: {apiVersion: apps/v1, kind: $1, name: web}, analysis: {interval: 1m, threshold: 3, iterations: 3}}}
END
}
avoids() { echo "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, labelSelector: {matchLabels: {$1}}}]}},"; }
findings() { "$coalmine" check app.yaml | grep -F '[CM731]' || true; }
primary_selects() { "$coalmine" render app.yaml -o json "$@" | jq -c '[.. | select(.metadata?.name == "web-primary") | .. | .labelSelector?.matchLabels // empty]'; }

test_a_host_port_is_a_warning() {
    application DaemonSet '' 'hostPort: 8080,'
    [[ $(findings) == *'both need port 8080 of their node, so only one of the two DaemonSets can start'* ]]
    application Deployment 'hostNetwork: true,' ''
    [[ $(findings) == *'both need port 80 of their node, so new pods may stay Pending'* ]]
    application Deployment '' 'hostPort: 8080,' 'coalmine.dev/in-place: "true"'
    equals "$(findings)" ''
}

test_an_anti_affinity_is_a_warning_only_if_it_selects_both_sides() {
    for kind in Deployment DaemonSet; do
        application $kind "$(avoids 'name: web')" ''
        [[ $(findings) == *'required anti-affinity to each other by zone'* ]]
        application $kind "$(avoids 'app: web')" ''
        equals "$(findings)" ''
        equals "$(primary_selects)" '[{"app":"web-primary"}]'
    done
}

test_label_keys_narrow_an_anti_affinity() {
    while read -r count keys; do
        application Deployment "$(avoids 'name: web' | sed "s/topologyKey/$keys, &/")" ''
        equals "$keys $(findings | wc -l)" "$keys $count"
    done <<END
0 matchLabelKeys: [pod-template-hash]
0 matchLabelKeys: [app]
1 matchLabelKeys: [name, absent]
0 mismatchLabelKeys: [name]
1 mismatchLabelKeys: [app, pod-template-hash, absent]
END
}

test_a_spread_by_another_label_still_selects_the_primary() {
    application Deployment 'topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, labelSelector: {matchLabels: {name: web}}}],' ''
    equals "$(primary_selects)" '[{"name":"web"}]'
    equals "$(primary_selects --profile flagger-1.44)" '[{"name":"web-primary"}]'
}

run_cases
