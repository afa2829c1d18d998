#!/usr/bin/env bash
# The commands of docs/operations/backup.md, with pods that start slowly. The backup has an aborted version, and a replica-based step
# of 10%. It is restored as the page says, and once more without its primaries.
# shellcheck source=tests/cluster/drive.sh
. "$(dirname "$0")/../drive.sh"
# shellcheck source=tests/support/page.sh
. "$root/tests/support/page.sh"
rights backup --set 'providers={}'
operator first

follow() { # HEADING: types the commands under it, for the namespace $ns
    page_commands "$root/docs/operations/backup.md" "$1" | sed "s/-n shop/-n $ns/" |
        (cd "$dir" && KUBECONFIG=$config bash -eo pipefail) >>"$dir/typed.log" 2>&1 || fail "'$1' of the page"
}
serving() { # NAME: the images of the ready pods that its Service selects, with their number
    kn get pods -l "$(get service "$1" '{.spec.selector}' | jq -r 'to_entries | map("\(.key)=\(.value)") | join(",")')" -o json |
        jq -r '[.items[] | select(any(.status.conditions[]?; .type == "Ready" and .status == "True")).spec.containers[0].image]
            | group_by(.) | map("\(.[0])=\(length)") | join(" ")'
}
has_event() { kn get events --field-selector "involvedObject.name=$1" -o jsonpath='{.items[*].message}' | grep -q "$2"; } # NAME TEXT
move_to() { # NAMESPACE: a new one, with a running operator
    stop "$operator"
    ns=$1
    k create namespace "$ns" >/dev/null
    operator "$ns"
}

kn create configmap settings --from-literal color=red >/dev/null
for name in aborted stepped; do
    deployment $name app:1 'envFrom: [{configMapRef: {name: settings}}]' |
        sed 's/replicas: 2/replicas: 10/; s|^    metadata: {labels|    metadata: {annotations: {test/start: 5s}, labels|'
    canary $name kubernetes "stepWeights: [10, 50]" |
        sed "s|^metadata: {name: $name|&, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/step-lengths: 10=manual}|"
done | apply
for name in aborted stepped; do
    phase_of 300 $name Initialized
    push $name app:2
done
for name in aborted stepped; do await 300 "$name is at its first step" is "app:1=9 app:2=1" serving $name; done
"$build/coalmine" abort --kubeconfig "$config" "$ns/aborted" >"$dir/abort.log" 2>&1 || fail "abort"
phase_of 100 aborted Failed
follow 'Back up'

first=$ns
move_to "$first-whole"
follow 'Restore'
phase_of 300 aborted Failed
phase_of 300 stepped Progressing
await 300 "the release is at its first step again" is "app:1=9 app:2=1" serving stepped
want "failed checks" 0 get canary stepped '{.status.failedChecks}'
want "the pods that serve" app:1=10 serving aborted
want "the pods of the aborted version" 0 get deployment aborted '{.spec.replicas}'
want "the phase" Failed phase aborted
want "the primary's owner" Canary get deployment aborted-primary '{.metadata.ownerReferences[0].kind}'
! has_event stepped "without an analysis" || fail "a warning although the primary is back"
ok "an aborted version stays off, and a release starts again"

move_to "$first-lost"
jq 'del(.items[] | select(.kind == "Deployment" and (.metadata.name | endswith("-primary"))))' "$dir/objects.json" >"$dir/fewer.json"
mv "$dir/fewer.json" "$dir/objects.json"
follow 'Restore'
for name in aborted stepped; do
    phase_of 300 $name Initialized
    await 100 "$name has all its pods" is app:2=10 serving $name
    await 60 "the warning about $name" has_event $name "without an analysis"
done
ok "a lost primary gets its ten pods, with a warning"
