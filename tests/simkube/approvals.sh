#!/usr/bin/env bash
# An approval covers what it says, and a command's sender learns what became of it.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/playground.sh"

"$coalmine" loadtester --port 0 --address 127.0.0.1 >"$work/tester.log" 2>&1 &
started+=($!)
until_true grep -q '^listening on port' "$work/tester.log" || fail "no load tester: $(cat "$work/tester.log")"
port=$(sed -n 's/^listening on port //p' "$work/tester.log")
playground_start gated replaced several retried narrow slow down older

create() { curl -sf -o /dev/null -H 'Content-Type: application/json' -d "$2" "$api/$1"; } # PATH JSON
# The host loadtester.localhost is a Service to the dashboard, and loopback to the operator.
create api/v1/namespaces '{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "localhost"}}'
create api/v1/namespaces/localhost/services '{"apiVersion": "v1", "kind": "Service", "spec": {"ports": [{"port": '"$port"'}]},
    "metadata": {"name": "loadtester", "annotations": {"test/backend": "http://127.0.0.1:'"$port"'"}}}'
# Writes the kubeconfig $work/USER. The user may open gates, and may not create or list Events.
user() { # USER VERBS-FOR-CANARIES
    local rbac=apis/rbac.authorization.k8s.io/v1 head='"apiVersion": "rbac.authorization.k8s.io/v1", "metadata": {"name": "'$1'"}'
    create $rbac/clusterroles '{'"$head"', "kind": "ClusterRole", "rules": [{"apiGroups": ["flagger.app"], "resources": ["canaries"], "verbs": '"$2"'},
        {"apiGroups": [""], "resources": ["services/proxy"], "verbs": ["create"]}]}'
    create $rbac/clusterrolebindings '{'"$head"', "kind": "ClusterRoleBinding", "subjects": [{"kind": "User", "name": "'"$1"'"}],
        "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "'"$1"'"}}'
    jq -n --arg server "$api" --arg user "$1" '{apiVersion: "v1", kind: "Config", "current-context": "c", clusters: [{name: "c", cluster: {server: $server}}],
        users: [{name: "u", user: {as: $user}}], contexts: [{name: "c", context: {cluster: "c", user: "u"}}]}' >"$work/$1"
}
user ci '["get", "patch"]'
user blind '["patch"]'
user viewer '["get", "list", "watch"]'

"$coalmine" ui --kubeconfig "$work/viewer" -n default --port 0 >"$work/page" 2>"$work/page.log" &
started+=($!)
until_true test -s "$work/page" || fail "no dashboard: $(cat "$work/page.log")"
page() { # NAME[/ACTION] [BODY]
    curl -s -H "Coalmine-Key: $(sed 's|.*#key=||' "$work/page")" ${2:+-H 'Content-Type: application/json' -d "$2"} \
        "$(sed 's|/#key=.*||' "$work/page")/api/v1/rollouts/default/$1"
}
shows() { page "$1" | jq -e "$2" >/dev/null; } # NAME CONDITION
# On a busy machine, the dashboard may give up waiting for the state of a gate.
knows_gate() { page "$1" | jq -ce '[.actions[] | select(.gate) | .action, .state] | select(all)' >"$work/gate"; } # NAME
gate_of() { until_true knows_gate "$1" && cat "$work/gate"; } # NAME
add_gates() { # NAME USER-INFO TYPE...
    edit_canary "$1" "$(jq -nc --arg url "http://$2loadtester.localhost:$port/gate/check" \
        '{spec: {analysis: {webhooks: [$ARGS.positional[] | {name: ., type: ., url: $url}]}}}' --args "${@:3}")"
}
checks() { grep -c 'gated.default gate check' "$work/tester.log" || :; }
checks_exceed() { [ "$(checks)" -gt "$1" ]; } # COUNT
command_of() { canary_of "$1" | jq -r '.metadata.annotations["coalmine.dev/command"] | fromjson.command'; }
has_command() { [ "$(command_of "$1")" = "$2" ]; } # NAME COMMAND
stop_operator() {
    kill "$operator"
    until_true bash -c "! kill -0 $operator 2>/dev/null || grep -q '^State:.Z' /proc/$operator/status"
}

test_1_an_approval_does_not_pass_to_the_version_that_replaces_it() {
    local seen
    add_gates gated '' confirm-rollout
    deploy gated shop:2
    until_true shows gated '.phase == "Waiting" and .version != ""'
    seen=$(page gated | jq -r .version)
    exits 0 "$coalmine" pause gated --wait # so that no tick comes between the approval and the deploy
    exits 0 page gated/open '{"gate": "confirm-rollout", "once": true, "version": "'"$seen"'"}'
    says 'could not be recorded in an Event'
    until_true shows gated '.actions[] | select(.gate) | .state == "open for this release" and .warning == null'
    shows gated '.actions[] | select(.gate) | .effect == "blocks the release"'
    deploy gated shop:3
    exits 0 "$coalmine" resume gated --wait
    until_true shows gated '.phase == "Progressing" or .version != "'"$seen"'"'
    until_true checks_exceed "$(checks)"
    until_true checks_exceed "$(checks)" # the tick of the check before has ended
    has_phase gated Waiting
    until_true shows gated '.actions[] | select(.gate) | .state == "closed"'
    page gated/open '{"gate": "confirm-rollout", "once": true}'
    until_true has_phase gated Progressing
}

test_1b_an_unused_approval_does_not_start_the_next_version() {
    local seen
    deploy replaced shop:2 never
    until_true shows replaced '.phase == "Progressing"'
    add_gates replaced '' confirm-rollout
    until_true shows replaced 'any(.actions[]; .gate == "confirm-rollout")'
    seen=$(page replaced | jq -r .version)
    page replaced/open '{"gate": "confirm-rollout", "once": true}' # with the checksum of shop:2
    deploy replaced shop:3
    until_true shows replaced '.phase == "Waiting" and .version != "" and .version != "'"$seen"'"'
    shows replaced '.change | endswith("shop:3")'
    page replaced/open '{"gate": "confirm-rollout", "once": true}'
    until_true has_phase replaced Progressing
}

test_2_a_button_names_all_that_it_opens() {
    deploy several shop:2
    until_true has_phase several Progressing
    add_gates several '' confirm-rollout confirm-traffic-increase confirm-promotion
    until_true shows several 'any(.actions[]; .gate)'
    equals "$(page several | jq -r '.actions[] | select(.gate == "confirm-traffic-increase").effect')" \
        'approves more traffic and the promotion; if opened for every release, also the next release'
    add_gates several 'any:0123456789abcdef@' confirm-promotion
    until_true shows several '.gateNotes[0] | strings | contains("needs a token")'
    exits 0 page several/open '{"gate": "confirm-promotion"}'
    says 'needs a token'
    does_not_say 0123456789abcdef
}

test_2b_an_approval_that_covers_a_retry_is_shown() {
    add_gates retried '' confirm-promotion
    deploy retried shop:2
    until_true shows retried '.phase == "Progressing" and any(.actions[]; .gate)'
    page retried/open '{"gate": "confirm-promotion", "once": true}'
    exits 0 "$coalmine" abort retried --wait
    until_true shows retried '.phase == "Failed"'
    equals "$(gate_of retried)" '["close","open for this release"]'
    exits 0 page retried/close '{"gate": "confirm-promotion"}'
    says 'a release stops'
    equals "$(gate_of retried)" '["open","closed"]'
}

test_3_the_status_tells_the_result_without_events() {
    deploy narrow shop:2
    until_true has_phase narrow Progressing
    exits 1 "$coalmine" abort narrow --wait --revision 0123456789abcdef --kubeconfig "$work/ci"
    says 'abort was refused: Did not abort'
    exits 0 "$coalmine" abort narrow --wait --kubeconfig "$work/ci"
    has_phase narrow Failed
    deploy slow shop:2 never
    exits 0 "$coalmine" promote slow --wait --timeout 3s --kubeconfig "$work/ci"
    says 'promote has begun'
}

test_4_pause_all_fails_if_a_pause_does_not_last() {
    local sender
    kill -STOP "$operator"
    "$coalmine" pause --all --wait --timeout 10m >"$work/all" 2>&1 &
    sender=$!
    until_true has_command several pause || :
    # Someone takes this pause back before the operator has answered it.
    edit_canary several '{"metadata": {"annotations": {"coalmine.dev/command": "{\"command\": \"resume\"}"}}}'
    kill -CONT "$operator"
    exits 1 wait "$sender"
    equals "$(grep 'not paused' "$work/all")" 'coalmine: default/several is not paused: the command was refused or replaced'
    exits 0 "$coalmine" resume --all --wait
}

test_5_nothing_mild_replaces_an_unanswered_abort() {
    local command
    deploy down shop:2
    deploy older shop:2
    until_true has_phase down Progressing
    until_true has_phase older Progressing
    stop_operator
    exits 0 "$coalmine" abort down --timeout 0s
    for command in pause resume approve; do
        exits 1 "$coalmine" "$command" down
        says "an abort is not carried out yet, and $command would replace it"
    done
    exits 1 "$coalmine" pause down --kubeconfig "$work/blind"
    equals "$(command_of down)" abort
}

test_6_approve_keeps_the_mark_of_pause_all() {
    edit_canary gated '{"metadata": {"annotations": {"pause.coalmine.dev/all": "true", "coalmine.dev/command": "{\"command\": \"pause\"}"}}}'
    exits 0 "$coalmine" approve gated --timeout 0s
    equals "$(command_of gated)" approve
    canary_of gated | jq -e '.metadata.annotations["pause.coalmine.dev/all"]'
}

# Like an older operator, the profile flagger-1.44 answers only in Events.
test_7_without_the_condition_the_result_needs_events() {
    "$coalmine" operator --port 0 --profile flagger-1.44 2>>"$work/operator.log" &
    operator=$!
    trap 'kill "$operator"' EXIT
    exits 0 "$coalmine" pause older --wait
    exits 4 "$coalmine" abort older --wait --kubeconfig "$work/ci"
    says 'needs permission to list events'
}

run_cases
