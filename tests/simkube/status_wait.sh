#!/usr/bin/env bash
# coalmine status NAME --wait, as a pipeline runs it: right after a deploy, without waiting for a tick.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/playground.sh"
playground_start bad config gitops good idle invalid kept replaced reverted slow turned undone

begin_wait() { # NAME OPTION...: returns after its first line of progress
    : >"$err"
    "$coalmine" status "$@" --wait >"$out" 2>"$err" &
    waiting=$!
    until_true test -s "$err"
}
wait_ends_with() { # EXIT
    local code=0
    wait "$waiting" || code=$?
    [ $code = "$1" ] || fail "exit $code, expected $1"$'\n'"$(cat "$err" "$out")"
}

test_a_deploy_that_changes_nothing_is_in_production() {
    exits 0 "$coalmine" status idle --wait --timeout 0s
    says 'default/idle: shop:1 runs in production'
}

test_a_promoted_version_is_exit_0_even_after_the_next_push() {
    deploy good shop:2
    begin_wait good
    "$coalmine" promote good --wait
    deploy good shop:3
    wait_ends_with 0
    says 'shop:2 runs in production'
}

test_a_rejection_is_exit_1_and_does_not_count_for_the_next_deploy() {
    deploy bad shop:2
    begin_wait bad
    "$coalmine" abort bad --wait
    wait_ends_with 1
    says 'shop:2 was rejected: '
    deploy bad shop:3
    exits 4 "$coalmine" status bad --wait --timeout 0s -o json
    equals "$(jq -r .verdict "$out")" none
    deploy bad shop:1
    exits 0 "$coalmine" status bad --wait
}

test_a_changed_config_is_not_taken_for_the_version_before() {
    merge api/v1/namespaces/default/configmaps/config '{"data": {"mode": "b"}}'
    exits 4 "$coalmine" status config --wait --timeout 0s
    says 'has no verdict yet'
}

test_a_later_push_replaces_the_version() {
    deploy replaced shop:2
    begin_wait replaced
    deploy replaced shop:3
    wait_ends_with 1
    says 'shop:2 was replaced'
}

test_a_revert_is_no_success() {
    deploy reverted shop:2
    begin_wait reverted
    deploy reverted shop:1
    wait_ends_with 1
    says 'shop:2 was reverted'
}

set_mode() { merge "api/v1/namespaces/default/configmaps/$1" "{\"data\": {\"mode\": \"$2\"}}"; } # NAME VALUE

test_a_config_that_is_reverted_during_its_promotion_is_no_success() {
    edit_canary turned '{"spec": {"analysis": {"interval": "10m"}}}'
    set_mode turned b
    begin_wait turned
    "$coalmine" promote turned
    until_true grep -q Promoting "$err"
    set_mode turned a
    wait_ends_with 1
}

test_a_promoted_config_is_exit_0_even_after_the_next_edit() {
    set_mode kept b
    begin_wait kept
    "$coalmine" promote kept
    until_true grep -q Promoting "$err" || true # it may have ended already
    set_mode kept c
    wait_ends_with 0
}

test_a_promote_that_waits_for_pods_is_not_called_unanswered() {
    deploy slow shop:2 never
    "$coalmine" promote slow
    begin_wait slow
    until_true grep -q 'promote is' "$err"
    kill "$waiting"
    says 'promote is not carried out yet'
}

test_an_invalid_canary_cannot_release() {
    edit_canary invalid '{"metadata": {"annotations": {"coalmine.dev/watch": "10"}}}'
    deploy invalid shop:2
    exits 1 "$coalmine" status invalid --wait
    says 'cannot be released: '
    says 'coalmine.dev/watch'
}

test_a_named_version_is_awaited_before_it_arrives() {
    begin_wait gitops --version abc
    says 'the Canary does not have this version yet'
    deploy gitops shop:2
    edit_canary gitops '{"metadata": {"annotations": {"coalmine.dev/version": "abc"}}}'
    "$coalmine" abort gitops --wait
    wait_ends_with 1
    says 'abc was rejected'
}

has_condition() { canary_of "$1" | jq -e "any(.status.conditions[]; $2)" >/dev/null; } # NAME FILTER

test_a_named_version_that_was_undone_under_its_name_is_no_success() {
    edit_canary undone '{"metadata": {"annotations": {"coalmine.dev/version": "v2"}}}'
    until_true has_condition undone '.type == "VersionSeen"'
    deploy undone shop:2
    "$coalmine" abort undone --wait
    deploy undone shop:1
    until_true has_condition undone '.reason == "Reverted"'
    exits 1 "$coalmine" status undone --wait --version v2
    says 'v2 was reverted'
    sleep 1 # the times of the status are whole seconds
    edit_canary undone '{"metadata": {"annotations": {"coalmine.dev/version": "v3"}}}'
    exits 0 "$coalmine" status undone --wait --version v3
}

test_wrong_usage_and_a_missing_canary() {
    exits 2 "$coalmine" status --wait
    exits 2 "$coalmine" status idle --timeout 1m
    exits 2 "$coalmine" status idle --wait --version ''
    exits 3 "$coalmine" status nobody --wait
}

run_cases
