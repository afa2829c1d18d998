#!/usr/bin/env bash
# The control commands and `status` for several Canaries: names, -l and --all. Each case has Canaries of its own, with its label.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/playground.sh
. "$root/tests/support/playground.sh"
playground_start {abort,begun,failed,group,named,promote,removed,revert,unseen,wait,zreach}-{a,b} {abort,wait}-idle bystander

select_as() { # LABEL [ANNOTATIONS]: $these then selects the Canaries LABEL-*
    local name
    for name in $("$coalmine" status -o name | grep "/$1-"); do
        edit_canary "${name#*/}" "{\"metadata\": {\"labels\": {\"app\": \"$1\"}, \"annotations\": {${2-}}}}"
    done
    these=(-n default -l "app=$1")
}
release() { # IMAGE NAME...
    local name
    for name in "${@:2}"; do deploy "$name" "$1"; done
    for name in "${@:2}"; do until_true has_phase "$name" Progressing; done
}
was_never_asked() { ! canary_of "$1" | grep -q 'coalmine.dev/command\|"type":"Command"'; }

test_abort_reaches_the_selected_releases_and_nothing_else() {
    select_as abort
    exits 1 "$coalmine" abort "${these[@]}"
    release shop:2 bystander abort-a
    deploy abort-b shop:2
    exits 0 "$coalmine" abort "${these[@]}" --wait
    says 'default/abort-a: aborted shop:2'
    says 'abort asked for 2 Canaries; 1 needed no change'
    has_phase abort-b Failed
    was_never_asked abort-idle
    was_never_asked bystander
    exits 0 "$coalmine" retry "${these[@]}" --wait -o json
    equals "$(jq -c '[.sent, .unchanged]' "$out")" '[["default/abort-a","default/abort-b"],["default/abort-idle"]]'
}

test_a_wrong_name_stops_no_other_command() {
    release shop:2 named-a named-b
    exits 3 "$coalmine" abort named-a named-x default/named-a --wait
    says 'abort asked for 1 Canary'
    says 'did you mean'
    has_phase named-a Failed
    exits 0 "$coalmine" abort named-a named-b --wait
    says 'named-a: there is nothing to abort'
    exits 3 "$coalmine" status named-b named-x named-a -o name
    equals "$(xargs <"$out")" 'default/named-a default/named-b'
    exits 0 "$coalmine" status named-a named-b -o json
    equals "$(jq length "$out")" 2
}

test_the_abort_of_a_group_is_no_partial_failure() {
    select_as group '"coalmine.dev/group": "shop"'
    release shop:2 group-a group-b
    exits 0 "$coalmine" abort "${these[@]}" --wait
    until_true has_phase group-a Failed
    until_true has_phase group-b Failed
}

test_promote_lists_the_versions_and_asks() {
    select_as promote
    release shop:2 promote-a promote-b
    exits 2 "$coalmine" promote "${these[@]}" </dev/null
    says 'add --yes'
    exits 1 script -qec "$(printf '%q ' "$coalmine" promote "${these[@]}")" /dev/null <<<n
    says 'default/promote-b: shop:2: promotes the new version now'
    was_never_asked promote-a
    exits 0 script -qec "$(printf '%q ' "$coalmine" promote "${these[@]}" --wait)" /dev/null <<<y
    exits 0 "$coalmine" status "${these[@]}" --wait
}

test_a_command_that_has_begun_counts_as_answered() {
    select_as begun
    deploy begun-a shop:2 never
    until_true has_phase begun-a Progressing
    exits 0 "$coalmine" promote "${these[@]}" --yes
    says 'begun-a: promote has begun'
    does_not_say 'no answer'
}

test_promote_sends_nothing_if_one_version_was_rolled_back() {
    local image
    select_as failed
    for image in shop:2 shop:3; do
        deploy failed-b "$image"
        "$coalmine" abort failed-b --wait
    done
    release shop:2 failed-a failed-b
    exits 1 "$coalmine" promote "${these[@]}" --yes
    says 'failed-b: promote was refused: this version was rolled back before'
    was_never_asked failed-a
    exits 0 "$coalmine" promote failed-a failed-b --wait
}

test_abort_skips_a_quick_revert_unless_it_is_named() {
    select_as revert '"coalmine.dev/quick-revert": "24h"'
    release shop:2 revert-a revert-b
    "$coalmine" promote revert-a --wait
    "$coalmine" status revert-a --wait
    kill -STOP "$operator"
    deploy revert-a shop:1
    "$coalmine" abort "${these[@]}" --timeout 0s -o json >report || :
    "$coalmine" abort revert-a revert-b --timeout 0s -o json >named || :
    kill -CONT "$operator"
    equals "$(jq -c '[.sent, .skipped]' report)" '[["default/revert-b"],["default/revert-a"]]'
    equals "$(jq -c .sent named)" '["default/revert-a","default/revert-b"]'
}

test_without_an_operator_every_command_is_recorded_and_no_wait_passes() {
    local waited=0 aborted=0
    select_as unseen
    kill -STOP "$operator"
    deploy unseen-a shop:2
    deploy unseen-b shop:2
    "$coalmine" status "${these[@]}" --wait --timeout 0s || waited=$?
    "$coalmine" abort "${these[@]}" --wait --timeout 0s -o json >report || aborted=$?
    kill -CONT "$operator"
    equals "$waited $aborted $(jq '.unanswered | length' report)" '4 4 2'
}

test_a_wait_ends_at_the_first_rejection_and_aborts_nothing() {
    select_as wait
    exits 0 "$coalmine" status "${these[@]}" --wait
    release shop:2 wait-a wait-b
    "$coalmine" promote wait-a --wait
    "$coalmine" status wait-a --wait
    exits 4 "$coalmine" status "${these[@]}" --wait --timeout 0s -o json
    equals "$(jq -r '[.[].verdict] | join(" ")' "$out")" 'promoted none promoted'
    release shop:3 wait-a
    "$coalmine" abort wait-b --wait
    exits 1 "$coalmine" status "${these[@]}" --wait
    says 'default/wait-b: shop:2 was rejected'
    says 'default/wait-a: shop:3 has no verdict yet'
    has_phase wait-a Progressing
}

test_a_wait_leaves_out_a_service_that_the_deploy_has_removed() {
    select_as removed
    edit_canary removed-b '{"metadata": {"finalizers": ["example.com/slow"]}}'
    curl -sf -o /dev/null -X DELETE "$api/apis/flagger.app/v1beta1/namespaces/default/canaries/removed-b"
    curl -sf -o /dev/null -X DELETE "$api/apis/apps/v1/namespaces/default/deployments/removed-b"
    exits 0 "$coalmine" status "${these[@]}" --wait
    does_not_say removed-b
}

test_no_command_reaches_far_by_accident() {
    local words
    release shop:2 zreach-a
    for words in abort 'abort -n default' 'abort --all' 'abort -l app' 'abort -n default --selector=' 'abort --all --namespace=' \
        'abort zreach-a --all' 'abort --all -A -n default' 'abort --all -A --revision 1' 'pause -l app' 'promote --all -A --yes' \
        'promote --all --yes' 'status --wait' 'status --wait --namespace='; do
        # shellcheck disable=SC2086 # the words of a command
        exits 2 "$coalmine" $words
    done
    was_never_asked zreach-a
    exits 3 "$coalmine" abort -n default -l app=none
    exits 3 "$coalmine" status --wait -n default -l app=none
    exits 3 "$coalmine" status --wait -n none --version 1 --timeout 0s
}

run_cases
