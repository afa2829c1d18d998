#!/usr/bin/env bash
# The manual's commands that wait for a whole application, and that abort it, as printed.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
namespace=shop
# shellcheck source=tests/support/playground.sh
. "$root/tests/support/playground.sh"
export PATH=${coalmine%/*}:$PATH
playground_start web cart idle

printed() { grep -m 1 "^$2 " "$root/$1"; } # PAGE FIRST-WORDS
pipeline=$(printed docs/operations/verdict.md 'coalmine status -n') || fail 'the page has no pipeline'
abort=$(printed docs/operations/production-is-broken.md 'coalmine abort --all') || fail 'the page has no abort'

test_1_a_pipeline_passes_if_production_runs_every_version() {
    exits 0 sh -c "$pipeline"
    says 'shop/idle: shop:1 runs in production'
}

test_2_one_command_aborts_every_release_of_a_deploy() {
    deploy web shop:2 never
    deploy cart shop:2
    exits 0 sh -c "$abort"
    until_true has_phase web Failed
    until_true has_phase cart Failed
    has_phase idle Initialized
}

test_3_a_pipeline_fails_at_a_rejection_and_aborts_the_rest() {
    deploy web shop:3 never
    until_true has_phase web Progressing
    exits 1 sh -c "$pipeline"
    says 'shop/cart: shop:2 was rejected'
    until_true has_phase web Failed
}

run_cases
