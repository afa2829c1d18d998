#!/usr/bin/env bash
# The annotations that Flagger lacks: a group that goes back together, and a watch that brings the old version back. Beside them, under a second
# operator, a limit on rollouts and `pause --all`.
. "$(dirname "$0")/../drive.sh"
group=(web cart pay) queue=$ns-queue
annotated() { sed "s|^metadata: {name: [a-z]*|&, annotations: {$1}|"; } # ANNOTATIONS: of the Canary on stdin
weight() { get virtualservices.networking.istio.io "$1" '{.spec.http[0].route[1].weight}'; }
both() { echo "$("$1" first) $("$1" second)"; } # COMMAND: of the two Canaries that take turns

k create namespace "$queue" >/dev/null
rights together --set 'providers={istio}'
operator operator
ns=$queue operator queue --max-rollouts 1
for name in "${group[@]}"; do
    deployment "$name" app:1
    canary "$name" istio "stepWeight: 10, maxWeight: 60, $success_rate" | annotated 'coalmine.dev/group: checkout, coalmine.dev/rollback: at-once'
done | apply
{
    deployment blog app:1
    canary blog istio "stepWeights: [50], $success_rate" | annotated 'coalmine.dev/watch: 10m'
} | apply
for name in first second; do
    deployment "$name" app:1
    canary "$name" istio "stepWeight: 1, maxWeight: 50"
done | ns=$queue apply
traffic "${group[@]}" blog

watch_brings_back() {
    phase_of 300 blog Initialized
    push blog app:2
    await 300 "the watch" is 100 weight blog
    errors blog 50
    phase_of 120 blog Failed
    want "the weight after the watch" 0 weight blog
    want "the primary's image" app:1 image blog-primary
    ok "a fault during the watch brings the old version back"
}
take_turns() {
    local ns=$queue held
    await 300 "both are initialized" is "Initialized Initialized" both phase
    push first app:2
    phase_of 120 first Progressing
    push second app:2
    phase_of 120 second Waiting
    "$build/coalmine" pause --all -n "$ns" --kubeconfig "$config" >/dev/null || fail "coalmine pause --all"
    await 120 "both are paused" is 2 eval "kn get events -o jsonpath='{.items[*].message}' | grep -o 'Canary [^ ]* paused' | wc -l"
    held=$(both weight)
    sleep 12
    want "the weights during the pause" "$held" both weight
    want "the phases during the pause" "Progressing Waiting" both phase
    ok "with a limit of 1 the second release waits, and pause --all holds both"
    "$build/coalmine" abort "$ns/first" --kubeconfig "$config" >/dev/null || fail "coalmine abort"
    phase_of 120 first Failed
    "$build/coalmine" resume --all -n "$ns" --kubeconfig "$config" >/dev/null || fail "coalmine resume --all"
    phase_of 120 second Progressing
    ok "a rollback works during the pause, and then the second release has its turn"
}
watch_brings_back &
watching=$!
take_turns &
turning=$!
pids+=("$watching" "$turning")

for name in "${group[@]}"; do phase_of 300 "$name" Initialized; done
kubectl --kubeconfig "$config" -n "$ns" get virtualservices.networking.istio.io --watch \
    -o jsonpath='{.metadata.name} {.spec.http[0].route[1].weight}{"\n"}' >"$dir/weights.log" &
pids+=($!)
kn set image "${group[@]/#/deployment/}" app=app:2 >/dev/null || fail "no new version"
await 300 "the second step" grep -qx 'pay 20' "$dir/weights.log"
errors pay 50
for name in "${group[@]}"; do
    phase_of 120 "$name" Failed
    want "the weight of $name" 0 weight "$name"
    want "the image of $name-primary" app:1 image "$name-primary"
done
# The widest gap after any write, until the first member goes back.
# shellcheck disable=SC2016 # for awk
want "the gap between the members" 10 awk '$1 == "blog" { next } $2 < at[$1] { exit } { at[$1] = $2; for (name in at) if ($2 - at[name] > gap) gap = $2 - at[name] }
    END { print gap }' "$dir/weights.log"
want "the members that were taken back" "cart web" eval "kn get events -o jsonpath='{.items[*].message}' |
    grep -o '[a-z]*\.$ns together with pay' | cut -d. -f1 | sort -u | xargs"
ok "a group of three stays within one step, and goes back when one member breaks"
wait "$watching" && wait "$turning"
