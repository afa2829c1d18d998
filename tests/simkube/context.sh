#!/usr/bin/env bash
# The commands that the CLI and the dashboard suggest reach the cluster that they describe, although the current context is another one.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/playground.sh"
playground_start web
deploy web shop:2
exits 0 "$coalmine" abort web --wait

write_kubeconfig() { # CURRENT-CONTEXT: only "ann's staging" has a cluster
    jq -n --arg server "$api" --arg current "$1" --arg name "$context" '{"current-context": $current,
        clusters: [{name: "s", cluster: {server: $server}}], contexts: [{name: $name, context: {cluster: "s"}}]}' >config
}
context="ann's staging"
options="--kubeconfig config --context 'ann'\"'\"'s staging'"
in_staging() { # CODE ARGUMENT...
    write_kubeconfig production
    exits "$1" "$coalmine" "${@:2}" --kubeconfig config --context "$context"
}

test_1_status_and_why_keep_the_options() {
    local command
    for command in status why; do
        in_staging 0 $command web
        says "coalmine retry $options default/web"
        in_staging 0 $command web -o json
        jq -r '.serving[]' "$out" | grep -qF "coalmine retry $options default/web"
    done
    exits 0 "$coalmine" status web
    says 'coalmine retry default/web'
}

test_2_a_refusal_keeps_the_options() {
    in_staging 1 promote web
    says "run coalmine retry $options default/web,"
}

test_3_init_keeps_the_options() {
    curl -sf -o /dev/null -H 'Content-Type: application/json' "$api/apis/apps/v1/namespaces/default/deployments" -d "$(jq -n '{
        apiVersion: "apps/v1", kind: "Deployment", metadata: {name: "cart"}, spec: {replicas: 2, selector: {matchLabels: {app: "cart"}},
        template: {metadata: {labels: {app: "cart"}}, spec: {containers: [{name: "app", image: "cart:1", ports: [{containerPort: 80}]}]}}}}')"
    in_staging 0 init default/cart
    says "kubectl $options -n default wait canary/cart"
}

test_4_a_command_of_the_dashboard_works_after_a_switch_of_context() {
    local address
    write_kubeconfig "$context"
    KUBECONFIG=config "$coalmine" ui --port 0 >address &
    dashboard=$!
    trap 'kill "$dashboard"' EXIT
    until_true test -s address
    address=$(<address)
    ask() { curl -sf -o "$out" -H "Coalmine-Key: ${address#*key=}" "${address%#*}api/v1/$1"; }
    write_kubeconfig production
    ask about
    equals "$(jq -r .cluster.context "$out")" "$context"
    until_true ask rollouts/default/web
    equals "$(jq -r .kubectl "$out")" "kubectl ${options/ config / $(pwd -P)/config }"
    cd ..
    PATH=${coalmine%/*}:$PATH KUBECONFIG=none exits 0 bash -c "$(jq -r '.serving[]' "$out" | grep -o 'coalmine retry .* default/web') --wait"
    says 'retry was carried out'
}

run_cases
