# shellcheck shell=bash
# Flagger and Coalmine in turn, for the drives that migrate. Pods are simulated, so each program runs here with the arguments that its chart
# gave the pod. Its process id is $program.
# shellcheck disable=SC2034,SC2154 # drive.sh sets the variables, and the drives read $charts
# shellcheck source=../support/page.sh
. "$root/tests/support/page.sh"
home=flagger-system
bin=${BIN:-${XDG_CACHE_HOME:-$HOME/.cache}/coalmine/cluster}
[ -x "$bin/flagger" ] || { echo "skipped migrate: no Flagger in $bin"; exit 77; }
charts=$(cd "$cluster/flagger" && go list -m -f '{{.Dir}}' github.com/fluxcd/flagger)/charts
export KUBECONFIG=$config REGISTRY=registry.example.com
follow() { # HEADING [SED SCRIPT]
    page_commands "$root/docs/migrate/from-flagger.md" "$1" >"$dir/commands" || fail "the page has no commands for '$1'"
    sed -i "${2-}" "$dir/commands"
    (cd "$dir" && ln -sfn "$root/charts" charts && bash -euo pipefail "$dir/commands") >"$dir/follow.log" 2>&1 || fail "'$1': $(tail -n 3 "$dir/follow.log")"
}
arguments() { # DEPLOYMENT: of its container, one a line
    k -n $home get deployment "$1" -o json | jq -r '.spec.template.spec.containers[0] | ((.command // []) + (.args // []))[] | select(startswith("-"))'
}
flagger() {
    mapfile -t args < <(arguments flagger)
    "$bin/flagger" "${args[@]}" -kubeconfig "$config" -namespace "$ns" -port "$("$cluster/free_port")" >>"$dir/flagger.log" 2>&1 &
    program=$!
    pids+=("$program")
}
coalmine() { # under the rights of the chart
    mapfile -t args < <(arguments coalmine)
    mine=$dir/coalmine.kubeconfig
    k config view --raw --minify --flatten >"$mine"
    kubectl --kubeconfig "$mine" config set-credentials coalmine --token="$(k -n $home create token coalmine --duration 6h)" >/dev/null || fail "no token"
    kubectl --kubeconfig "$mine" config set-context --current --user=coalmine >/dev/null
    "$build/coalmine" operator "${args[@]}" --kubeconfig "$mine" --namespace "$ns" --port "$("$cluster/free_port")" 2>>"$dir/coalmine.log" &
    program=$!
    pids+=("$program")
}
watch_routes() {
    for kind in apis/apps/v1/{deployments,daemonsets} api/v1/services apis/networking.k8s.io/v1/ingresses apis/networking.istio.io/v1beta1/virtualservices; do
        kubectl get --raw "/${kind%/*}/namespaces/$ns/${kind##*/}?watch=1&resourceVersion=0&timeoutSeconds=9000" >"$dir/${kind##*/}.watch" &
        pids+=($!)
    done
}
# The garbage collector removes the routes and the primary of a deleted Canary in any order.
nowhere() { jq -rs -f "$cluster/nowhere.jq" "$dir"/*.watch | grep -v terminating; }
users_had_pods() { # DEPLOYMENT: it loses its pods on purpose, to prove that the watches would have seen that
    patch_spec deployment "$1" '{"replicas": 0}'
    await 120 "the watches see missing pods" eval "nowhere | grep $1"
    want "users were led to missing pods of" "$1" nowhere
    ok "after each of $(cat "$dir"/*.watch | wc -l) writes, all users had pods"
}
