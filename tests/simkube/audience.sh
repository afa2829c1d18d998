#!/usr/bin/env bash
# status says who reaches the new version, and the commands that it and the dashboard offer work as printed.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/playground.sh"

more_crds=$work/istio.yaml
for kind in VirtualService DestinationRule; do
    echo "--- {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: ${kind,,}s.networking.istio.io},
    spec: {group: networking.istio.io, scope: Namespaced, names: {kind: $kind, plural: ${kind,,}s}, versions: [{name: v1beta1,
    served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}"
done >"$more_crds"
playground_start mirrored matched manual chart
edit_canary mirrored '{"spec": {"provider": "istio", "analysis": {"mirror": true, "mirrorWeight": 20}}}'
edit_canary matched '{"spec": {"provider": "istio", "analysis": {"match": [{"headers": {"x-staff": {"exact": "yes"}}}]}}}'
edit_canary manual '{"metadata": {"annotations": {"coalmine.dev/step-lengths": "20=manual"}},
    "spec": {"provider": "istio", "analysis": {"iterations": null, "stepWeights": [20, 50]}}}'
for name in mirrored matched manual chart; do deploy $name shop:2; done
"$coalmine" ui --context simulated --port 0 >"$work/page" 2>"$work/page.log" &
started+=($!)
until_true test -s "$work/page" || fail "no dashboard: $(cat "$work/page.log")"

status_has() { "$coalmine" status "$1" >"$out" && grep -q -- "$2" "$out"; } # NAME TEXT
revert_is() {                                                               # CONDITION
    curl -s -H "Coalmine-Key: $(sed 's|.*#key=||' "$work/page")" "$(sed 's|/#key=.*||' "$work/page")/api/v1/rollouts/default/chart" |
        sed 's/ --kubeconfig [^"]* --kube-context/ --kube-context/g' | jq -e ".revert | $1" >/dev/null
}
mark_chart() { merge apis/apps/v1/namespaces/default/deployments/chart "{\"metadata\": $1}"; } # JSON

test_1_the_revert_fits_the_deploy_tool() {
    until_true has_phase chart Progressing
    exits 0 "$coalmine" abort chart --wait
    until_true revert_is '.command | strings | startswith("kubectl")'
    mark_chart '{"annotations": {"meta.helm.sh/release-name": "pay", "meta.helm.sh/release-namespace": "apps"}}'
    until_true revert_is '. == {tool: "Helm", history: "helm --kube-context simulated history pay -n apps",
        rollback: "helm --kube-context simulated rollback pay REVISION -n apps"}'
    mark_chart '{"labels": {"helm.toolkit.fluxcd.io/name": "pay"}}'
    until_true revert_is '. == {tool: "Flux"}'
    mark_chart '{"labels": null, "annotations": {"argocd.argoproj.io/tracking-id": "pay:apps/Deployment:default/chart"}}'
    until_true revert_is '. == {tool: "Argo CD"}'
}

test_2_why_takes_a_named_file_then_a_named_cluster() {
    echo 'not a record' >flight.db
    exits 3 "$coalmine" why flight.db chart --context simulated
    exits 3 "$coalmine" why chart
    exits 0 "$coalmine" why chart --context simulated
    says 'default/chart is Failed'
    does_not_say 'needs a flight record'
    for option in --at=2026-05-01T10:00:00Z --output=html; do
        exits 0 "$coalmine" why chart --context simulated "$option"
        says 'needs a flight record'
    done
}

test_3_copies_and_matching_requests_are_no_share_of_the_traffic() {
    until_true status_has mirrored 'of 30, a copy of 20% of the requests'
    does_not_say '0 with traffic'
    until_true status_has matched 'of 30, matching requests'
    exits 0 "$coalmine" status matched -o json
    equals "$(jq -r 'first(.steps[] | select(.phase == "Promoting")).audience' "$out")" '100% of the traffic'
    exits 0 "$coalmine" status
    grep -qE 'default/mirrored +Progressing +a copy of 20% of the requests ' "$out"
    grep -qE 'default/matched +Progressing +matching requests ' "$out"
    "$coalmine" status matched --wait --timeout 1s >"$out" 2>&1 || true
    says 'Progressing with matching requests'
}

test_4_the_offered_approval_is_for_one_version() {
    local first second
    until_true status_has manual 'coalmine approve default/manual --revision'
    read -ra first <<<"$(grep -o 'approve default/manual.*' "$out")"
    canary_of manual | grep -qF "coalmine ${first[*]}"
    for verb in status why; do # a narrow terminal must not break the command
        TERM=xterm SHELL=/bin/sh script -qec "stty cols 50; NO_COLOR=1 '$coalmine' $verb manual" /dev/null </dev/null >"$out"
        says "coalmine approve default/manual --revision \\"
    done
    deploy manual shop:3
    until_true status_has manual 'shop:3  Progressing'
    until_true status_has manual 'coalmine approve'
    read -ra second <<<"$(grep -o 'approve default/manual.*' "$out")"
    exits 1 "$coalmine" "${first[@]}" --wait
    for weight in '' 2O 0; do
        exits 2 "$coalmine" approve manual --revision "${second[3]%@*}@$weight"
        says 'must be HASH or HASH@WEIGHT'
    done
    exits 0 "$coalmine" "${second[@]}" --wait
}

test_5_only_our_own_advice_is_completed() {
    exits 0 "$coalmine" pause matched --wait --reason 'coalmine aborted the last one'
    equals "$(cat "$out")" 'default/matched: paused'
    status_has matched ': coalmine aborted the last one'
    exits 1 "$coalmine" approve chart
    says 'coalmine status default/chart says'
}

run_cases
