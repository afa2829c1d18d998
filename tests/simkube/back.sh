#!/usr/bin/env bash
# The commands of docs/migrate/from-flagger.md, "Back", with a Canary in every phase: those at rest are given to Flagger to install, and a
# release that is under way keeps its phase, since Flagger would remove its pods and leave the route. Skipped without kubectl.
set -u
build=${BUILD:-build}
dir=$(mktemp -d)
pid=
trap '[ -z "$pid" ] || kill "$pid" 2>/dev/null; rm -rf "$dir"' EXIT
tools=$(tests/cluster/tools) || { echo "$tools"; exit 77; }
export PATH=$tools:$PATH KUBECONFIG=$dir/kubeconfig
"$build/coalmine" cluster --port 0 --apply crds/canary.yaml --write-kubeconfig "$KUBECONFIG" >"$dir/url" 2>"$dir/err" &
pid=$!
for _ in $(seq 100); do [ -s "$dir/url" ] && break; sleep 0.05; done
[ -s "$dir/url" ] || { echo "the cluster did not start"; cat "$dir/err"; exit 1; }
k() { kubectl --cache-dir "$dir/cache" "$@"; }

at_rest=(Initialized Succeeded Failed)
under_way=(Initializing Waiting Progressing WaitingPromotion Promoting Finalising Terminating)
{
    for name in coalmine flagger; do
        echo "---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $name, namespace: flagger-system}, spec: {replicas: 0, selector: {matchLabels: {app: $name}},
  template: {metadata: {labels: {app: $name}}, spec: {containers: [{name: c, image: 'x:1'}]}}}}"
    done
    for phase in "${at_rest[@]}" "${under_way[@]}" none serving suspended; do
        echo "---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: ${phase,,}, namespace: shop}, spec: {targetRef: {apiVersion: apps/v1, kind: Deployment,
  name: ${phase,,}}, service: {port: 80}, analysis: {interval: 10s, threshold: 5, iterations: 3}}}"
    done
} >"$dir/all.yaml"
{
    k create namespace shop
    k create namespace flagger-system
    k apply -f "$dir/all.yaml"
    for phase in "${at_rest[@]}" "${under_way[@]}"; do
        k -n shop patch canary "${phase,,}" --subresource status --type merge -p "{\"status\": {\"phase\": \"$phase\", \"canaryWeight\": 0}}"
    done
    k -n shop patch canary serving --subresource status --type merge -p '{"status": {"phase": "Failed", "canaryWeight": 100}}'
    k -n shop patch canary suspended --subresource status --type merge -p '{"status": {"phase": "Succeeded"}}'
    k -n shop patch canary suspended --type merge -p '{"spec": {"suspend": true}}'
} >"$dir/out" 2>&1 || { cat "$dir/out"; exit 1; }

. tests/support/page.sh
page_commands docs/migrate/from-flagger.md Back >"$dir/commands" || { echo "the page has no commands for the way back"; exit 1; }
# Pasted into a shell that goes on after an error, they change nothing while a release needs Coalmine.
k -n flagger-system scale deploy/coalmine --replicas 1 >/dev/null
state() { k get canaries,deployments -A -o 'jsonpath={.items[*].spec} {.items[*].status.phase}'; }
for blocker in progressing:weight-by=pods promoting:route-kind=GRPCRoute serving:weight-by=pods succeeded:in-place=true; do
    name=${blocker%:*} note=coalmine.dev/${blocker#*:}
    k -n shop annotate canary "$name" "$note" >/dev/null
    before=$(state)
    if bash "$dir/commands" >"$dir/said" 2>&1 || [ "$(sort -u "$dir/said")" != "Flagger cannot continue shop/$name" ] || [ "$(state)" != "$before" ]; then
        echo "FAILED - the commands do not stop for $blocker: $(cat "$dir/said")"
        exit 1
    fi
    k -n shop annotate canary "$name" "${note%=*}-" >/dev/null
done
k -n shop annotate canary succeeded failed coalmine.dev/weight-by=pods >/dev/null
k -n shop annotate canary progressing coalmine.dev/weight-by=requests coalmine.dev/route-kind=HTTPRoute >/dev/null
bash -euo pipefail "$dir/commands" >"$dir/said" 2>&1 || { echo "the page's commands fail:"; cat "$dir/said"; exit 1; }

failed=0
is() { # NAME PHASE
    got=$(k -n shop get canary "$1" -o 'jsonpath={.status.phase}')
    [ "$got" = "$2" ] || { echo "FAILED - $1 is '$got' afterwards, not '$2'"; failed=1; }
}
for phase in "${at_rest[@]}"; do is "${phase,,}" Initializing; done
for phase in "${under_way[@]}"; do
    is "${phase,,}" "$phase"
    grep -q "shop/${phase,,} is $phase" "$dir/said" || { echo "FAILED - nothing is said of $phase"; failed=1; }
done
is none ''
is suspended Succeeded
is serving Failed
[ "$(k -n shop get canary serving -o 'jsonpath={.spec.suspend}')" = true ] || { echo "FAILED - a failed promotion is not suspended"; failed=1; }
[ $failed = 1 ] || echo "ok - only Canaries at rest are installed again"
exit $failed
