#!/usr/bin/env bash
# Replica-based steps with pods that start slowly: a revert during the promotion keeps the endpoints that maxUnavailable promises,
# and so do the commands that abort prints while the operator is down.
# shellcheck source=tests/cluster/drive.sh
. "$(dirname "$0")/../drive.sh"
rights turn-back --set 'providers={}'
operator operator

record_endpoints() { # FILE
    kubectl --kubeconfig "$config" -n "$ns" get endpointslices -l kubernetes.io/service-name=shop --watch -o json >"$dir/$1" &
    pids+=($!)
    await 60 "the watch on the endpoints" test -s "$dir/$1"
}
fewest_endpoints() { jq -s 'map([.endpoints[]? | select(.conditions.ready)] | length) | min' "$dir/$1"; } # FILE
serving() { # the images of the ready pods that the Service selects, with their number
    kn get pods -l "$(get service shop '{.spec.selector}' | jq -r 'to_entries | map("\(.key)=\(.value)") | join(",")')" -o json |
        jq -r '[.items[] | select(any(.status.conditions[]?; .type == "Ready" and .status == "True")).spec.containers[0].image]
            | group_by(.) | map("\(.[0])=\(length)") | join(" ")'
}

deployment shop app:1 | sed 's/replicas: 2/replicas: 8/; s|^    metadata: {labels|    metadata: {annotations: {test/start: 12s}, labels|' | apply
canary shop kubernetes "stepWeights: [50]" |
    sed 's|^metadata: {name: shop|&, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/step-lengths: 50=manual}|' | apply
phase_of 300 shop Initialized
# at_half IMAGE: deploys it, and waits until it has half of the pods
at_half() {
    push shop "$1"
    await 300 "$1 has half of the pods" is "app:1=4 $1=4" serving
}

at_half app:2
record_endpoints turn.json
"$build/coalmine" approve --kubeconfig "$config" "$ns/shop" >"$dir/approve.log" 2>&1 || fail "approve"
phase_of 100 shop Promoting
sleep 2
push shop app:1
await 100 "the primary turns back" is app:1 image shop-primary
phase_of 300 shop Succeeded
await 100 "the old version has all pods" is app:1=8 serving
fewest=$(fewest_endpoints turn.json)
[ "$fewest" -ge 6 ] || fail "only $fewest endpoints were ready after the revert"
ok "a revert during the promotion keeps six of eight endpoints (fewest: $fewest)"

at_half app:3
stop "$operator" -KILL
record_endpoints down.json
"$build/coalmine" abort --kubeconfig "$config" --timeout 0s "$ns/shop" >"$dir/abort.log" 2>&1
grep '^  kubectl' "$dir/abort.log" | bash -e >"$dir/typed.log" 2>&1 || fail "the commands that abort prints"
want "the pods that serve" app:1=8 serving
want "the fewest endpoints" 8 fewest_endpoints down.json
operator operator
phase_of 100 shop Failed
want "the pods that serve after the operator's return" app:1=8 serving
ok "with the operator down, the commands that abort prints roll back and keep all endpoints"
