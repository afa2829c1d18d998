#!/usr/bin/env bash
# What people type for kubectl works for Coalmine's commands, or gets a message with what does.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/until.sh
. "$root/tests/support/until.sh"

write_canaries() {
    for name in web cart; do
        cat <<END
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: $name, namespace: shop, labels: {team: $name}},
  spec: {provider: kubernetes, service: {port: 80}, targetRef: {apiVersion: apps/v1, kind: Deployment, name: $name},
  analysis: {interval: 1m, threshold: 3, iterations: 2}}}
END
    done >canaries.yaml
}
start_cluster() {
    trap 'kill $(jobs -p)' EXIT
    write_canaries
    echo '{apiVersion: v1, kind: Namespace, metadata: {name: shop}}' >namespace.yaml
    "$coalmine" cluster --port 0 --apply "$root/crds" --apply namespace.yaml --apply canaries.yaml --write-kubeconfig config &
    until_true test -s config
}

test_a_name_may_begin_with_its_full_kind() {
    start_cluster
    exits 0 "$coalmine" status --kubeconfig config -n shop canary.flagger.app/web
    says shop/web
    exits 0 "$coalmine" explain canaries.yaml --name canary.flagger.app/cart -n shop
    says cart
}
test_cluster_options_may_stand_before_the_command() {
    start_cluster
    exits 0 "$coalmine" -n shop --kubeconfig=config status web
    says shop/web
    exits 3 "$coalmine" --context elsewhere -nshop --kubeconfig config status web
    says elsewhere
    exits 2 "$coalmine" -n shop
    exits 2 "$coalmine" --context
}
test_status_selects_by_label() {
    start_cluster
    exits 0 "$coalmine" status --kubeconfig config -l team=cart
    says shop/cart
    does_not_say shop/web
    exits 0 "$coalmine" status --kubeconfig config -l team=pay
    says 'there is no Canary with these labels'
    exits 2 "$coalmine" status --kubeconfig config -l team=cart shop/web
    says 'either a name, --selector or --all'
}
test_status_names_what_replaces_wide_and_yaml() {
    exits 2 "$coalmine" status -o wide
    says 'kubectl get canary -o wide'
    exits 2 "$coalmine" status -o yaml
    says 'use -o json'
}

run_cases
