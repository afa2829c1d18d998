#!/usr/bin/env bash
# After a Canary is deleted, its primary serves until the target does. The pods start slowly, and the ready endpoints of every Service are
# counted at each change. The last release installs the first Canaries; LAST_RELEASE names its binary, or it is built from Git's history.
# shellcheck source=tests/cluster/drive.sh
. "$(dirname "$0")/../drive.sh"
# shellcheck source=../../support/page.sh
. "$root/tests/support/page.sh"
export KUBECONFIG=$config
last=${LAST_RELEASE:-$("$root/scripts/build-last-release")} || { echo "skipped $ns: the last release cannot be built"; exit 77; }
rights "$ns" --set 'providers={gatewayapi}' --set ownerReferencesEnforced=true

application() { # NAME [SPEC]: two pods that start in 8 s and read a ConfigMap. The operator creates the Service and the route.
    echo "---"
    echo "{apiVersion: v1, kind: ConfigMap, metadata: {name: $1}, data: {colour: red}}"
    deployment "$1" app:1 "envFrom: [{configMapRef: {name: $1}}]" | sed 's|^    metadata: {labels|    metadata: {annotations: {test/start: 8s}, labels|'
    SERVICE='gatewayRefs: [{name: public}]' canary "$1" gatewayapi:v1 "stepWeights: [50]" "${2-}"
}
service() { # NAME: the user's own
    echo "---"
    echo "{apiVersion: v1, kind: Service, metadata: {name: $1}, spec: {selector: {app: $1}, ports: [{name: http, port: 80, targetPort: 9898}]}}"
}
follow() { # PAGE HEADING [SED SCRIPT]
    page_commands "$root/$1" "$2" | sed "s/-n shop\|-n flagger-system\| -A/ -n $ns/g; ${3-}" >"$dir/commands"
    (cd "$dir" && bash -euo pipefail commands) >"$dir/follow.log" 2>&1 || fail "'$2': $(tail -n 3 "$dir/follow.log")"
}
count_endpoints() { # each change of an EndpointSlice adds a line: the Service, and its ready endpoints
    kubectl get --raw "/apis/discovery.k8s.io/v1/namespaces/$ns/endpointslices?watch=1&timeoutSeconds=3000" > >(
        jq -nr --unbuffered 'foreach inputs as $e ({};
            .[$e.object.metadata.labels["kubernetes.io/service-name"]][$e.object.metadata.name] =
                ([$e | select(.type != "DELETED").object.endpoints[]? | select(.conditions.ready)] | length);
            $e.object.metadata.labels["kubernetes.io/service-name"] as $name | "\($name) \(.[$name] | add)")' >"$dir/endpoints"
    ) &
    pids+=($!)
    await 60 "the watch on the endpoints" test -s "$dir/endpoints"
}
fewest() { sed -n "s/^$1 //p" "$dir/endpoints" | sort -n | head -n 1; } # SERVICE
owners() { get "$1" "$2" '{.metadata.ownerReferences[*].kind}'; }
selects() { get service "$1" '{.spec.selector.app}'; }
backends() { get httproute "$1" '{.spec.rules[*].backendRefs[*].name}'; }
left() { kn get deployments,services,httproutes,configmaps -o name | grep -E "/$1(-|$)" | sed 's/\..*\//\//' | paste -sd' '; } # NAME
pods() { kn get pods -o 'jsonpath={.items[*].metadata.uid}'; }
primary_serves() { # NAME
    want "what $1 selects" "$1-primary" selects "$1"
    want "the primary's pods" 2 get deployment "$1-primary" '{.status.readyReplicas}'
    want "the fewest endpoints of $1" 2 fewest "$1"
}
target_serves() { # NAME WHAT
    await 180 "only the target's objects are left" is "deployment/$1 service/$1 httproute/$1 configmap/$1" left "$1"
    want "what $1 selects" "$1" selects "$1"
    want "the route's backends" "$1" backends "$1"
    want "the fewest endpoints of $1" 2 fewest "$1"
    ok "$2: never fewer than 2 ready endpoints"
}
reject() { # NAME
    push "$1" app:bad
    phase_of 120 "$1" Progressing
    "$build/coalmine" abort "$ns/$1" >"$dir/abort.log" 2>&1 || fail "abort"
    phase_of 120 "$1" Failed
}
apps=(background foreground finalizer orphan rejected unseen web uninstalled flagger)

# ---- The upgrade
"$last" operator --kubeconfig "$mine" --namespace "$ns" --port "$("$cluster/free_port")" --metrics-server "$PROMETHEUS" 2>"$dir/last.log" &
pids+=($!)
operator=$!
{
    service foreground
    for name in "${apps[@]}"; do application "$name" "$([ "$name" != finalizer ] || echo 'revertOnDeletion: true')"; done
} | apply
for name in "${apps[@]}"; do phase_of 300 "$name" Initialized; done
await 120 "the targets' pods have stopped" is $((2 * ${#apps[@]})) eval 'pods | wc -w'
stop "$operator"
before=$(pods)
count_endpoints
operator operator
for name in "${apps[@]}"; do await 120 "$name-primary gets its second owner" is "Canary Deployment" owners deployment "$name-primary"; done
reject rejected # meanwhile, the others have had their ticks
await 120 "the same pods run as before" is "$before" pods
want "the releases that started" rejected sed -n 's/.*New revision detected! Scaling up \([a-z]*\).*/\1/p' "$dir/operator.log"
ok "the upgrade from $("$last" --version) restarts no pod and starts no release"

# ---- With an operator
address=$(get service background '{.spec.clusterIP}')
kn delete canary background rejected --wait=false >/dev/null
kn delete canary foreground finalizer --cascade=foreground --wait=false >/dev/null
kn delete canary orphan --cascade=orphan >/dev/null
target_serves background "a background deletion"
want "the Service's address" "$address" get service background '{.spec.clusterIP}'
want "the owners of the Service and the route" "" eval 'owners service background; owners httproute background'
target_serves foreground "a foreground deletion"
target_serves finalizer "a foreground deletion with revertOnDeletion"
await 60 "the orphan loses its second owner" is "" owners deployment orphan-primary
kn delete deployment orphan --cascade=foreground >/dev/null
primary_serves orphan
ok "an orphaned primary keeps its endpoints, also when its idle target is deleted"
await 60 "the rejected version has pods" is 2 get deployment rejected '{.status.readyReplicas}'
primary_serves rejected

# ---- Without one
stop "$operator"
kn delete canary unseen --cascade=foreground --timeout=60s >/dev/null || fail "a deletion waits for the operator"
kn delete canary/web canary/uninstalled deployment/uninstalled configmap/uninstalled >/dev/null
await 120 "an uninstall leaves nothing" is "" left uninstalled
ok "without an operator, an uninstall leaves nothing"
primary_serves unseen
"$build/coalmine" removable -n "$ns" >"$dir/removable.out" && fail "removable finds nothing that needs the operator"
want "the primaries that removable names" "rejected unseen web" eval "sed -n 's|^Deployment $ns/\(.*\)-primary .*|\1|p' $dir/removable.out | paste -sd' '"
echo "{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: web},
  spec: {parentRefs: [{name: public}], rules: [{backendRefs: [{name: web, port: 80}]}]}}" >"$dir/route.yaml"
follow docs/guides/remove.md 'Finish a deletion by hand'
target_serves web "the manual's commands, without an operator"

operator operator
target_serves unseen "a deletion that no operator saw"
primary_serves rejected
push rejected app:2
target_serves rejected "the deploy after a rejected version, with a new operator"
want "the Events on the Deployment" 1 kn get events --field-selector involvedObject.kind=Deployment,reason=NotPromoted -o 'jsonpath={.items[*].count}'
"$build/coalmine" removable -n "$ns" >"$dir/removable.out" || fail "removable: $(cat "$dir/removable.out")"

# ---- Full nodes. Each pod needs a seat, and after the installation only one of the target's pods gets one.
seats() { # COUNT for each of the two applications
    local seats="{\"test/crowded\": \"$1\", \"test/broken\": \"$1\"}"
    k patch node node-1 --subresource status --type merge -p "{\"status\": {\"capacity\": $seats, \"allocatable\": $seats}}" >/dev/null || fail "no seats"
}
seats 4
for name in crowded broken; do application "$name" | sed "s|envFrom:|resources: {limits: {test/$name: 1}}, &|"; done | apply
for name in crowded broken; do phase_of 300 "$name" Initialized; done
seats 3
kn patch canary crowded broken --type merge -p '{"spec": {"progressDeadlineSeconds": 20, "suspend": true}}' >/dev/null
kn patch deployment broken -p '{"spec": {"template": {"metadata": {"labels": {"test/ready": "never"}}}}}' >/dev/null
kn delete canary crowded broken >/dev/null
await 180 "the primary makes room" is 2 get deployment crowded '{.status.readyReplicas}'
want "what crowded selects" crowded selects crowded
await 60 "the Event about the broken target" is broken kn get events --field-selector reason=NotReady,involvedObject.name=broken -o 'jsonpath={.items[*].involvedObject.name}'
want "what broken selects" broken-primary selects broken
want "the pods of broken-primary" 2 get deployment broken-primary '{.status.readyReplicas}'
ok "on full nodes, the primary makes room only for a target whose other pods are ready"
kn delete deployment broken --cascade=foreground >/dev/null

# ---- Back to Flagger. Two Deployments stand for the operators, so only Kubernetes acts on the deletion.
stop "$operator"
for name in flagger coalmine; do deployment "$name-operator" app:1; done | apply
follow docs/migrate/from-flagger.md Back 's,deploy/[a-z]*,&-operator,'
for object in deployment/flagger-primary service/flagger httproute/flagger; do
    want "the owners of $object" Canary owners "${object%/*}" "${object#*/}"
done
primary_serves flagger
kn delete canary/flagger deployment/flagger-operator >/dev/null
await 120 "a deletion takes all that the Canary made, as with Flagger" is "deployment/flagger configmap/flagger" left flagger
await 60 "the count sees missing endpoints" is 0 fewest flagger
ok "after the manual's way back to Flagger, the Canary is the only owner again"
