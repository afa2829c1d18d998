#!/usr/bin/env bash
# coalmine status NAME --wait for a member of a failed group in in-place mode.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/playground.sh
. "$root/tests/support/playground.sh"

more_crds=$work/group.yaml
for name in web cart; do
    cat <<YAML
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: $name}}
--- {apiVersion: v1, kind: Service, metadata: {name: $name}, spec: {selector: {app: $name}, ports: [{port: 80}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: $name}, spec: {replicas: 2, selector: {matchLabels: {app: $name}},
    template: {metadata: {labels: {app: $name}}, spec: {containers: [{name: app, image: "shop:1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: $name,
    annotations: {coalmine.dev/in-place: "true", coalmine.dev/group: shop, coalmine.dev/step-lengths: 50=1h}},
    spec: {provider: kubernetes, service: {port: 80}, targetRef: {apiVersion: apps/v1, kind: Deployment, name: $name},
    analysis: {interval: 10s, threshold: 1, stepWeights: [50]}}}
YAML
done >"$more_crds"
playground_start idle
all_have_phase() { has_phase web "$1" && has_phase cart "$1"; }
until_true all_have_phase Initialized || fail "the group is not installed: $(tail "$work/operator.log")"

test_a_blocked_version_is_rejected_until_its_partner_is_fixed() {
    deploy web shop:2
    deploy cart shop:2
    until_true all_have_phase Progressing
    "$coalmine" abort cart --wait
    until_true all_have_phase Failed
    deploy web shop:3
    exits 1 "$coalmine" status web --wait --timeout 3m
    says 'shop:3 was rejected: its group has failed, and it waits for cart.default'
    deploy cart shop:3
    until_true all_have_phase Progressing
    exits 4 "$coalmine" status web --wait --timeout 4s
}

run_cases
