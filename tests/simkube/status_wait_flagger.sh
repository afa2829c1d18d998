#!/usr/bin/env bash
# coalmine status NAME --wait with an operator in the profile flagger-1.44, whose status has only Flagger's fields.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/playground.sh"
profile=flagger-1.44 playground_start bad good idle

test_a_deploy_that_changes_nothing_is_in_production() {
    exits 0 "$coalmine" status idle --wait --timeout 0s
}

test_a_promoted_version_is_exit_0_and_not_the_verdict_on_the_next() {
    edit_canary good '{"spec": {"skipAnalysis": true}}'
    deploy good shop:2
    exits 0 "$coalmine" status good --wait --timeout 5m
    has_phase good Succeeded || fail "it has not waited"
    deploy good shop:3 never
    exits 4 "$coalmine" status good --wait --timeout 0s
}

test_a_rejection_is_exit_1_and_not_the_verdict_on_the_next() {
    deploy bad shop:2
    until_true has_phase bad Progressing
    "$coalmine" abort bad --wait
    exits 1 "$coalmine" status bad --wait --timeout 5m
    deploy bad shop:3
    exits 4 "$coalmine" status bad --wait --timeout 0s
}

run_cases
