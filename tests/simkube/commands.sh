#!/usr/bin/env bash
# promote and abort as a person types them: right after a deploy, without waiting for a tick.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/playground.sh"
playground_start aborted config fix idle narrow replaced slow gated paused pay-billing unapproved unready

test_abort_right_after_a_deploy_fails_that_version() {
    deploy aborted shop:2
    exits 0 "$coalmine" abort aborted --wait
    equals "$(cat "$out")" 'default/aborted: aborted shop:2, and rolled back to shop:1'
    has_phase aborted Failed
}

has_weight() { [ "$(canary_of "$1" | jq -r .status.canaryWeight)" = "$2" ]; } # NAME WEIGHT
has_only_an_unready_pod() { curl -sf "$api/apis/apps/v1/namespaces/default/deployments/$1" | jq -e '.status | .updatedReplicas == 1 and (.readyReplicas // 0) == 0'; }

test_abort_and_status_say_that_the_canary_still_serves_without_a_ready_primary() {
    edit_canary unready '{"metadata": {"annotations": {"coalmine.dev/weight-by": "pods", "coalmine.dev/step-lengths": "100=manual"}},
        "spec": {"analysis": {"iterations": null, "stepWeights": [100]}}}'
    deploy unready shop:2
    until_true has_weight unready 100
    merge apis/apps/v1/namespaces/default/deployments/unready-primary '{"spec": {"strategy": {"type": "Recreate", "rollingUpdate": null},
        "template": {"metadata": {"labels": {"test/ready": "never"}}}}}'
    until_true has_only_an_unready_pod unready-primary
    exits 0 "$coalmine" abort unready --wait
    says 'aborted shop:2, but it still serves, because the primary is not ready'
    says 'the traffic returns to shop:1'
    exits 0 "$coalmine" status unready
    says 'the new version is serving'
    says 'unready-primary is not ready'
}

test_kubectls_form_of_a_name_gets_a_hint_but_another_namespace_does_not() {
    exits 2 "$coalmine" status -n default canary/idle
    says 'write --namespace=default idle'
    exits 2 "$coalmine" abort -n staging default/idle
    does_not_say 'write --namespace'
}

test_promote_right_after_a_deploy_promotes_that_version() {
    deploy fix shop:2
    exits 0 "$coalmine" promote fix --wait
    says 'promote was carried out: promoting shop:2 without further checks'
    exits 1 "$coalmine" abort fix
    says 'To go back, revert the deploy'
    exits 0 "$coalmine" status fix --wait
    says 'a person promoted it'
    exits 0 "$coalmine" why fix
    says 'a person promoted this release'
}

test_the_name_of_a_helm_release_leads_to_its_canary() {
    exits 3 "$coalmine" status default/pay
    says 'hint: did you mean default/pay-billing?'
}

test_a_changed_config_is_a_deploy_too() {
    merge api/v1/namespaces/default/configmaps/config '{"data": {"mode": "b"}}'
    exits 0 "$coalmine" abort config --wait
    says 'aborted shop:1, and rolled back to the old version'
    has_phase config Failed
}

test_without_a_deploy_the_refusal_says_what_works() {
    exits 1 "$coalmine" promote idle
    says 'Deploy the new version first'
    exits 2 "$coalmine" rollback idle
    says 'revert the deploy'
}

test_why_and_status_name_a_gate_that_is_down_and_a_refusal_is_one_answer() {
    local command
    # The simulated cluster speaks no TLS, so this gate never answers.
    edit_canary gated "{\"spec\": {\"analysis\": {\"webhooks\": [{\"name\": \"board\", \"type\": \"confirm-rollout\", \"url\": \"${api/http/https}\"}]}}}"
    deploy gated shop:2
    until_true has_phase gated Waiting
    until_true eval 'canary_of gated | grep -q GateDown'
    for command in status why; do
        exits 0 "$coalmine" $command gated
        says 'gate "board" does not answer: '
        says 'repair the gate or its URL'
        does_not_say promote
        does_not_say approval
    done
    edit_canary gated '{"metadata": {"annotations": {"coalmine.dev/watch": "10"}}}'
    exits 1 "$coalmine" promote gated --wait
    says 'promote was refused'
    does_not_say 'applies to'
}

test_why_and_status_name_a_pause_that_keeps_a_deploy_waiting() {
    local command
    exits 0 "$coalmine" pause paused --wait --who ann
    deploy paused shop:2
    until_true eval 'canary_of paused | grep -q Pending'
    for command in status why; do
        exits 0 "$coalmine" $command paused
        says 'paused by ann; a new version waits until you run coalmine resume'
    done
    exits 0 "$coalmine" resume paused --wait
    exits 0 "$coalmine" abort paused --wait
    exits 0 "$coalmine" pause paused --wait --who bob
    merge api/v1/namespaces/default/configmaps/paused '{"data": {"mode": "b"}}'
    until_true eval 'canary_of paused | grep -q Pending'
    exits 0 "$coalmine" why paused
    says 'now paused by bob; a new version waits until you run coalmine resume default/paused, but revert first'
}

test_status_and_why_name_a_closed_gate_beside_a_failed_check() {
    local command gate='{"name": "boss", "type": "confirm-promotion", "url": "'$api'/missing"}'
    local check='{"name": "smoke", "type": "rollout", "url": "'$api'/missing"}'
    edit_canary unapproved '{"spec": {"analysis": {"iterations": 1, "threshold": 100, "webhooks": ['"$gate"']}}}'
    deploy unapproved shop:2
    until_true has_phase unapproved WaitingPromotion
    edit_canary unapproved '{"spec": {"analysis": {"webhooks": ['"$gate, $check"']}}}'
    until_true eval 'canary_of unapproved | jq -e ".status.failedChecks > 1"'
    for command in status why; do
        exits 0 "$coalmine" $command unapproved
        says smoke
        says 'gate "boss" has not approved'
    done
}

test_promote_needs_the_revision_of_a_push_that_replaces_a_release() {
    deploy replaced shop:2
    until_true has_phase replaced Progressing
    deploy replaced shop:3
    exits 1 "$coalmine" promote replaced
    says 'To promote shop:3 without any check, add --revision'
    exits 0 "$coalmine" promote replaced --wait --revision "$(sed -n 's/.*--revision //p' "$err")"
    says 'promote was carried out'
    curl -sf "$api/apis/apps/v1/namespaces/default/deployments/replaced-primary" | grep -q shop:3
}

test_a_command_is_acknowledged_before_the_pods_are_ready() {
    deploy slow shop:2 never
    exits 0 "$coalmine" promote slow --wait --timeout 3s
    says 'promote has begun'
}

test_the_sender_need_not_read_the_target() {
    local rbac=$api/apis/rbac.authorization.k8s.io/v1/namespaces/default
    curl -sf -o /dev/null -H 'Content-Type: application/json' "$rbac/roles" -d '{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role",
        "metadata": {"name": "steer"}, "rules": [{"apiGroups": ["flagger.app"], "resources": ["canaries"], "verbs": ["get", "patch"]},
        {"apiGroups": [""], "resources": ["events"], "verbs": ["list"]}]}'
    curl -sf -o /dev/null -H 'Content-Type: application/json' "$rbac/rolebindings" -d '{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding",
        "metadata": {"name": "steer"}, "subjects": [{"kind": "User", "name": "ann"}], "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "steer"}}'
    jq -n --arg server "$api" '{apiVersion: "v1", kind: "Config", "current-context": "c", clusters: [{name: "c", cluster: {server: $server}}],
        users: [{name: "ann", user: {as: "ann"}}], contexts: [{name: "c", context: {cluster: "c", user: "ann"}}]}' >ann
    equals "$(curl -s -o /dev/null -w '%{http_code}' -H 'Authorization: Bearer ann' "$api/apis/apps/v1/namespaces/default/deployments/narrow")" 403
    deploy narrow shop:2
    exits 0 "$coalmine" promote narrow --wait --kubeconfig ann
    says 'promote was carried out: promoting shop:2 without further checks'
}

run_cases
