#!/usr/bin/env bash
# While no operator runs, `status` tells of a push, also in a watch that no change of the Canary wakes.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/playground.sh"
playground_start asked watched
kill "$operator"
wait "$operator"

test_a_push_is_named_alone_and_in_the_list() {
    exits 0 "$coalmine" status asked
    does_not_say 'no operator has seen'
    deploy asked shop:2
    exits 0 "$coalmine" status asked
    says 'no operator has seen the deploy of shop:2'
    exits 0 "$coalmine" status -o json
    says 'no operator has seen the deploy of shop:2'
}

test_a_watch_sees_the_push() {
    "$coalmine" status watched --watch >watch.txt &
    local watch=$! seen=0
    until_true grep -q Initialized watch.txt && deploy watched shop:2 &&
        until_true grep -q 'no operator has seen the deploy of shop:2' watch.txt && seen=1
    kill "$watch"
    [ $seen = 1 ] || fail "$(cat watch.txt)"
}

run_cases
