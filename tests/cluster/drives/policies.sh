#!/usr/bin/env bash
# The primary gets the policies and one budget of its target, with the chart's permissions. Kubernetes' own eviction obeys that budget.
# No network plugin or mesh runs here; tests/unit/test_policy_copies.c evaluates who may reach whom.
. "$(dirname "$0")/../drive.sh"

# Kinds whose projects no other drive installs take any object.
kind() { # GROUP VERSION KIND PLURAL
    k get crd "$4.$1" >/dev/null 2>&1 && return
    k create -f - >/dev/null <<C
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: $4.$1}, spec: {group: $1, scope: Namespaced,
  names: {kind: $3, plural: $4}, versions: [{name: $2, served: true, storage: true,
  schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
C
    k wait --for condition=Established "crd/$4.$1" >/dev/null || fail "no kind $3"
}
kind cilium.io v2 CiliumNetworkPolicy ciliumnetworkpolicies
kind monitoring.coreos.com v1 PodMonitor podmonitors
kind policy.linkerd.io v1beta1 Server servers
kind security.istio.io v1beta1 AuthorizationPolicy authorizationpolicies
kind security.istio.io v1beta1 PeerAuthentication peerauthentications
kind security.istio.io v1beta1 RequestAuthentication requestauthentications
kind networking.istio.io v1beta1 Sidecar sidecars
kinds=networkpolicies,ciliumnetworkpolicies,podmonitors,authorizationpolicies.security.istio.io,peerauthentications,requestauthentications
kinds+=,sidecars,poddisruptionbudgets

rights policies
operator operator
shop='{matchLabels: {app: shop}}'
object() { echo "---
{apiVersion: $1, kind: $2, metadata: {name: $3}, spec: {$4}}"; }
policies() {
    object networking.k8s.io/v1 NetworkPolicy shop "podSelector: $shop, ingress: [{ports: [{port: 9898}], from: [{podSelector: {matchLabels: {app: front}}}]}]"
    object cilium.io/v2 CiliumNetworkPolicy shop "endpointSelector: $shop, ingress: [{fromEntities: [cluster]}]"
    object monitoring.coreos.com/v1 PodMonitor shop "selector: $shop"
    object security.istio.io/v1beta1 AuthorizationPolicy shop "selector: $shop, rules: [{}]"
    object security.istio.io/v1beta1 PeerAuthentication shop "selector: $shop, mtls: {mode: STRICT}"
    object security.istio.io/v1beta1 RequestAuthentication shop "selector: $shop"
    object networking.istio.io/v1beta1 Sidecar shop 'workloadSelector: {labels: {app: shop}}, egress: [{hosts: ["./*"]}]'
    object policy/v1 PodDisruptionBudget shop "minAvailable: 2, selector: $shop"
}
admit_all_but() { # VALUES: a policy that selects this namespace by a label
    object networking.k8s.io/v1 NetworkPolicy db "podSelector: {matchLabels: {app: db}}, ingress: [{from: [{
      namespaceSelector: {matchLabels: {drive: $ns}}, podSelector: {matchExpressions: [{key: app, operator: NotIn, values: [$1]}]}}]}]" | apply
}
copies() { kn get "$kinds" -l coalmine.dev/policy-copy -o name | wc -l; }
evict() { # evicts one pod of the primary, as a dry run
    local pod
    pod=$(kn get pods -l app=shop-primary -o 'jsonpath={.items[0].metadata.name}')
    echo "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$pod\"}}" |
        k create --raw "/api/v1/namespaces/$ns/pods/$pod/eviction?dryRun=All" -f - 2>&1
}
is_refused() { evict | grep -q 'disruption budget'; }
is_stopped() { get canary shop '{.status.conditions[?(@.type=="InSync")].message}' | grep -q "NetworkPolicy db.$ns excludes"; }

k label namespace "$ns" "drive=$ns" >/dev/null
admit_all_but shop
{ deployment shop app:1 && object v1 Service shop 'selector: {app: shop}, ports: [{name: http, port: 80}]' && policies; } | apply
canary shop kubernetes "iterations: 1" | apply
await 120 "the stop" is_stopped
want "copies before the stop is lifted" 0 copies
admit_all_but 'shop, shop-primary'
phase_of 300 shop Initialized
want "copies" 8 copies
want "the condition Routed" "" get canary shop '{.status.conditions[?(@.type=="Routed")].message}'
ok "a NotIn stops the Canary until it names the primary, which then gets a copy of each kind"

await 120 "the budget counts the primary's pods" is 2 get pdb shop-shop-primary '{.status.currentHealthy}'
is_refused || fail "an eviction ignores the budget: $(evict)"
kn patch pdb shop --type merge -p '{"spec": {"minAvailable": 1}}' >/dev/null
await 60 "an eviction after the budget's edit" evict
ok "an eviction obeys the budget's copy, which follows an edit"

object policy/v1 PodDisruptionBudget all 'maxUnavailable: 1, selector: {}' | apply
await 60 "the copy gives way to the user's budget" is 7 copies
await 60 "an eviction under the user's budget" evict
kn delete pdb all >/dev/null
await 60 "the copy returns" is 8 copies
ok "the primary's pods keep one budget"

policies | kn delete -f - >/dev/null
await 60 "the copies go with their sources" is 0 copies
policies | apply
await 60 "the copies of late policies" is 8 copies
ok "copies follow deleted and late policies"

kn delete canary shop --cascade=foreground >/dev/null
await 300 "the copies go with the primary" is 0 copies
! kn get deployment shop-primary >/dev/null 2>&1 || fail "the copies went before the primary"
ok "the copies stay as long as the primary"

# ---- an upgrade in the middle of a release that changes a selected label ----
last=${LAST_RELEASE:-$("$root/scripts/build-last-release")} || { echo "skipped $ns: the last release cannot be built"; exit 77; }
chart() { # VERSION: in the order of Helm
    local web="{matchLabels: {app: web, helm.sh/chart: web-$1}}"
    object networking.k8s.io/v1 NetworkPolicy web "podSelector: $web, ingress: [{from: [{podSelector: {matchLabels: {app: front}}}]}]"
    object networking.k8s.io/v1 NetworkPolicy store "podSelector: {matchLabels: {app: store}}, ingress: [{from: [{podSelector: $web}]}]"
    object policy/v1 PodDisruptionBudget web "maxUnavailable: 1, selector: $web"
    deployment web "app:$1" | sed "s|{labels: {app: web}}|{labels: {app: web, helm.sh/chart: web-$1}}|"
}
# Print each different "BUDGETS POLICIES PEERS" that selects a pod of the primary.
coverage() {
    kn get pods,poddisruptionbudgets,networkpolicies -o json | jq -r '.items as $all |
        def selects($labels): .matchLabels // empty | all(to_entries[]; $labels[.key] == .value) | select(.);
        [$all[] | select(.kind == "Pod").metadata.labels | select(.app == "web-primary") as $labels |
            [[$all[] | select(.kind == "PodDisruptionBudget").spec.selector | selects($labels)],
             [$all[].spec.podSelector | selects($labels)], [$all[].spec.ingress[]?.from[]?.podSelector | selects($labels)]] |
            map(length) | join(" ")] | unique[]'
}
# Note each write of a copy of web, until the drive ends.
watch_copies() { # KIND
    kubectl --kubeconfig "$config" -n "$ns" get "$1" -l coalmine.dev/policy-copy --watch-only --output-watch-events \
        -o 'jsonpath={.type} {.object.kind}/{.object.metadata.name}{"\n"}' >>"$dir/copies" &
    pids+=($!)
}
sample_until() { # PHASE
    local until=$((SECONDS + 300))
    until is "$1" phase web; do
        want "what selects the primary's pods" "1 1 1" coverage
        [ $SECONDS -lt "$until" ] || fail "web is not $1"
        sleep 0.2
    done
    want "what selects the primary's pods" "1 1 1" coverage
}
steer() { "$build/coalmine" "$1" "$ns/web" --kubeconfig "$config" >"$dir/$1.log" 2>&1 || fail "$1"; }

kn delete networkpolicy db >/dev/null
stop "$operator"
"$last" operator --kubeconfig "$mine" --namespace "$ns" --port "$("$cluster/free_port")" --metrics-server "$PROMETHEUS" 2>"$dir/last.log" &
old=$!
pids+=("$old")
{ chart 1 && canary web kubernetes "iterations: 100"; } | apply
phase_of 300 web Initialized
[ "$(copies)" -gt 0 ] || fail "$("$last" --version) has made no copies to upgrade"
chart 2 | apply
phase_of 120 web Progressing
before=$(coverage)
watch_copies poddisruptionbudgets
watch_copies networkpolicies
stop "$old"
operator upgraded
await 60 "the copies select the primary" is "1 1 1" coverage
want "the phase after the upgrade" Progressing phase web
steer abort
sample_until Failed
{ chart 3 && canary web kubernetes "iterations: 1"; } | apply
sample_until Succeeded
! grep -q DELETED "$dir/copies" || fail "a copy was deleted: $(grep DELETED "$dir/copies")"
! grep -q ADDED "$dir/copies" || fail "a second copy was made: $(grep ADDED "$dir/copies")"
ok "after the upgrade from $("$last" --version) (budgets, policies and peers: $before), each pod keeps one of each through a rollback and a promotion"
