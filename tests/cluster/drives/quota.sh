#!/usr/bin/env bash
# Steps by pods under a quota that just allows a rolling update, also with an edit or a push during the promotion.
# shellcheck source=tests/cluster/drive.sh
. "$(dirname "$0")/../drive.sh"
rights quota --set 'providers={}'
operator operator

settings() { echo "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {colour: $1}}" | apply; }
pod_count() { kn get pods -o name | wc -l; }
# released IMAGE: waits until production runs it with all of its pods
released() {
    await 400 "the primary gets $1" is "$1" image shop-primary
    phase_of 400 shop Succeeded
    await 100 "eight ready pods" is 8 get deployment shop-primary '{.status.availableReplicas}'
}
record() { # KIND [OPTION]...
    kubectl --kubeconfig "$config" -n "$ns" get "$@" --watch -o json >"$dir/$1.json" &
    pids+=($!)
    await 60 "the watch on $1" test -s "$dir/$1.json"
}
fewest_endpoints() { jq -s 'map([.endpoints[]? | select(.conditions.ready)] | length) | min' "$dir/endpointslices.json"; }
primary_starts() { # IMAGE
    jq -s --arg image "$1" 'map(select(.metadata.labels.app == "shop-primary" and .spec.containers[0].image == $image) | .metadata.uid) | unique | length' "$dir/pods.json"
}

settings red
deployment shop app:1 "envFrom: [{configMapRef: {name: settings}}]" | apply
kn patch deployment shop -p '{"spec": {"replicas": 8, "minReadySeconds": 3, "strategy": {"rollingUpdate": {"maxSurge": 2, "maxUnavailable": 1}}}}' >/dev/null
canary shop kubernetes "stepWeights: [25, 75]" | sed 's|^metadata: {name: shop|&, annotations: {coalmine.dev/weight-by: pods}|' | apply
phase_of 300 shop Initialized
await 100 "the target's pods stop" is 8 pod_count
kn create quota pods --hard=pods=10 >/dev/null
await 100 "the quota counts" is 8 get quota pods '{.status.used.pods}'
record pods
record endpointslices -l kubernetes.io/service-name=shop

push shop app:2
phase_of 400 shop Promoting
settings blue
await 600 "the config is promoted" is blue get configmap settings-primary '{.data.colour}'
released app:2
fewest=$(fewest_endpoints)
[ "$fewest" -ge 7 ] || fail "only $fewest pods served"
want "pods of the first version" 8 primary_starts app:1
ok "a release and a config that is edited in its promotion fit the quota (fewest serving: $fewest of 8)"

before=$(primary_starts app:2)
push shop app:3
phase_of 400 shop Promoting
push shop app:4
released app:4
fewest=$(fewest_endpoints)
[ "$fewest" -ge 1 ] || fail "the Service was empty"
want "pods of the second version" "$before" primary_starts app:2
want "the primary's budget" '{"maxSurge":2,"maxUnavailable":1}' get deployment shop-primary '{.spec.strategy.rollingUpdate}'
ok "a push in a promotion starts no old pod, and is released too (fewest serving: $fewest of 8)"
