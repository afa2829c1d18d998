#!/usr/bin/env bash
# The program works under what the chart makes: with the arguments of its Deployment, the rights of its account, and nothing else, it takes
# up the Canary of charts/demo and rolls out a new version, and where it stands for election its Lease is held. Where helm is not to be had (tests/cluster/tools) the test is skipped.
# shellcheck disable=SC2317 # until_true calls what it is given
set -u
build=${BUILD:-build}
tools=$(tests/cluster/tools) || { echo "$tools"; exit 77; }
PATH=$tools:$PATH
command -v helm >/dev/null || { echo "no helm: neither micromamba nor npm brought one"; exit 77; }
dir=$(mktemp -d)
cluster="" operator=""
trap '[ -z "$operator" ] || kill "$operator" 2>/dev/null; [ -z "$cluster" ] || kill "$cluster" 2>/dev/null; wait; rm -rf "$dir"' EXIT
failed=0
fail() { echo "FAILED - $*"; failed=1; }
k() { kubectl --kubeconfig "$dir/admin" --cache-dir "$dir/cache" "$@"; }
. tests/support/page.sh
. tests/support/until.sh

"$build/coalmine" cluster --port 0 --apply crds/canary.yaml --apply crds/metrictemplate.yaml --apply crds/alertprovider.yaml \
    --write-kubeconfig "$dir/admin" >"$dir/url" 2>"$dir/err" &
cluster=$!
until_true test -s "$dir/url" || { cat "$dir/err"; exit 1; }

namespace() { echo "{apiVersion: v1, kind: Namespace, metadata: {name: $1}}" | k apply -f - >/dev/null; }
demo() { # NAMESPACE MESSAGE
    helm template web charts/demo -n "$1" --set canary.provider=nginx --set message="$2" --set canary.analysis.interval=10s \
        --set canary.analysis.stepWeight=50 --set canary.analysis.metrics=null 2>/dev/null | k apply -f - >/dev/null || fail "the demo is refused"
}
phase() { [ "$(k get canary web -n "$1" -o 'jsonpath={.status.phase}')" = "$2" ]; }
bypassed() { k get canary web -n "$1" -o 'jsonpath={.status.conditions[?(@.reason=="RouteBypassed")].message}' | grep -q "^HTTPRoute old.$1 leads to"; }
holder() { k get lease flagger-leader-election -n "$1" -o 'jsonpath={.spec.holderIdentity}' | grep -q .; }

# The cluster has HTTPRoutes, but no GRPCRoutes.
k apply -f - >/dev/null <<'END' || fail "the kind HTTPRoute is refused"
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: httproutes.gateway.networking.k8s.io}
spec:
  group: gateway.networking.k8s.io
  scope: Namespaced
  names: {kind: HTTPRoute, plural: httproutes}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
END

# release NAME NAMESPACE-OF-THE-CANARY NAMESPACE-OF-THE-LEASE VALUES...
release() {
    local name=$1 where=$2 lease=$3
    local -a args
    shift 3
    namespace "$where"
    demo "$where" first
    namespace "$name"
    helm template op charts/coalmine -n "$name" --set 'providers={nginx,gatewayapi}' "$@" >"$dir/all.yaml" 2>"$dir/err" || fail "$name: $(cat "$dir/err")"
    k apply -f "$dir/all.yaml" >/dev/null 2>"$dir/err" || fail "$name: $(cat "$dir/err")"
    readarray -t args < <(k get deployment op -n "$name" -o 'jsonpath={range .spec.template.spec.containers[0].args[*]}{@}{"\n"}{end}')
    # The simulated API takes a token for the user's name.
    sed "s/token: [^},]*/token: 'system:serviceaccount:$name:op'/" "$dir/admin" >"$dir/account"
    grep -q "serviceaccount:$name:op" "$dir/account" || fail "$name: the kubeconfig has no token to replace"
    "$build/coalmine" operator --kubeconfig "$dir/account" --port 0 "${args[@]}" --metrics-server "$(cat "$dir/url")" 2>"$dir/$name.log" &
    operator=$!
    until_true phase "$where" Initialized || fail "$name: the Canary was not taken up: $(tail -n 5 "$dir/$name.log")"
    if [ "$name" = one-elected ]; then # one rollout is enough, with the fewest rights
        demo "$where" second
        until_true phase "$where" Succeeded || fail "$name: no rollout: $(tail -n 5 "$dir/$name.log")"
    fi
    echo "{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: old}, spec: {rules: [{backendRefs: [{name: web, port: 80}]}]}}" |
        k apply -n "$where" -f - >/dev/null
    until_true bypassed "$where" || fail "$name: a route past the weights is not named"
    [ -z "$lease" ] || holder "$lease" || fail "$name: nobody holds the Lease in $lease"
    grep 'forbidden\|watching .* failed' "$dir/$name.log" && fail "$name: something is forbidden or missing"
    kill "$operator"
    wait "$operator"
    operator=""
    k delete clusterrole,clusterrolebinding op --ignore-not-found >/dev/null
    [ $failed = 1 ] || echo "ok - $name"
}
release everywhere shop1 everywhere --set leaderElection=true
release one-namespace shop3 "" --set namespace=shop3
release one-elected shop4 shop4 --set namespace=shop4 --set leaderElection.enabled=true

# Flagger's values may give names that its own release still has: the command of docs/migrate/from-flagger.md installs beside it. A release of
# this chart stands for Flagger's.
namespace flagger-system
export KUBECONFIG=$dir/admin HELM_CACHE_HOME=$dir HELM_CONFIG_HOME=$dir HELM_DATA_HOME=$dir
printf 'fullnameOverride: flagger\nnameOverride: flagger\n' >"$dir/flagger.yaml"
helm install flagger charts/coalmine -n flagger-system -f "$dir/flagger.yaml" >"$dir/err" 2>&1 || fail "a first release: $(tail -n 1 "$dir/err")"
echo 'crd: {create: true}' >>"$dir/flagger.yaml"
ln -s "$PWD/charts" "$dir/charts"
page_commands docs/migrate/from-flagger.md 'Switch to Coalmine' | sed -e ':a' -e '/\\$/{N;s/\\\n//;ba' -e '}' | grep '^helm upgrade ' >"$dir/command"
grep -q . "$dir/command" || fail "docs/migrate/from-flagger.md has no command"
if (cd "$dir" && REGISTRY=registry.example.com sh -e ./command) >"$dir/err" 2>&1 && k get deployment flagger coalmine -n flagger-system >/dev/null; then
    echo "ok - beside Flagger's release"
else
    fail "beside Flagger's release: $(tail -n 1 "$dir/err")"
fi
# The values for Flux and Argo CD give the same operator, also after Flagger's values were set to no replicas.
for file in docs/operations/migrate/*.yaml; do
    cat "$dir/flagger.yaml" - <<<'leaderElection: {replicaCount: 0}' >"$dir/stopped.yaml"
    sed '1,/^ *values\(Object\)\?:$/d' "$file" >"$dir/values.yaml"
    helm template coalmine charts/coalmine -n flagger-system -f "$dir/stopped.yaml" -f "$dir/values.yaml" --set replicas=1 2>/dev/null |
        diff -B - <(helm get manifest coalmine -n flagger-system) || fail "$file installs something else than the command"
done
# In its place it cannot be, and nothing of it is changed by the try.
rights() { k get clusterrole flagger -o 'jsonpath={.metadata.resourceVersion}'; }
before=$(rights)
if helm upgrade flagger charts/coalmine -n flagger-system --set 'providers={nginx}' >"$dir/err" 2>&1 || ! grep -q 'release flagger runs flagger' "$dir/err"; then
    fail "in the place of Flagger's release: $(tail -n 1 "$dir/err")"
fi
[ -n "$before" ] && [ "$before" = "$(rights)" ] || fail "a refused upgrade changes rights"
# Nor can our load tester take the place of Flagger's: hooks must go on finding that one.
mkdir -p "$dir/theirs/templates"
echo '{apiVersion: v2, name: loadtester, version: 0.38.0}' >"$dir/theirs/Chart.yaml"
cat >"$dir/theirs/templates/all.yaml" <<'Y'
apiVersion: v1
kind: Service
metadata: {name: flagger-loadtester}
spec: {selector: {app: loadtester}, ports: [{port: 80}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: flagger-loadtester}
spec:
  selector: {matchLabels: {app: loadtester}}
  template: {metadata: {labels: {app: loadtester}}, spec: {containers: [{name: loadtester, image: theirs}]}}
Y
helm install flagger-loadtester "$dir/theirs" -n flagger-system >"$dir/err" 2>&1 || fail "a load tester: $(tail -n 1 "$dir/err")"
if helm upgrade flagger-loadtester charts/loadtester -n flagger-system >"$dir/err" 2>&1 || ! grep -q "runs Flagger's load tester" "$dir/err" ||
    [ "$(k get service flagger-loadtester -n flagger-system -o 'jsonpath={.spec.selector}')" != '{"app":"loadtester"}' ]; then
    fail "in the place of Flagger's load tester: $(tail -n 1 "$dir/err")"
fi
exit $failed
