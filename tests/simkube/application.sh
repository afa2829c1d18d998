#!/usr/bin/env bash
# The manual's commands that wait for a whole application, and that abort it, as printed.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
namespace=shop
# shellcheck source=tests/support/playground.sh
. "$root/tests/support/playground.sh"
export PATH=${coalmine%/*}:$PATH
playground_start web cart idle

printed() { sed -n '/run by: tests.simkube.application.sh/{n;n;p}' "$root/docs/operations/$1"; } # PAGE

test_1_a_pipeline_passes_if_production_runs_every_version() {
    exits 0 sh -c "$(printed verdict.md)"
    says 'shop/idle: shop:1 runs in production'
}

test_2_one_command_aborts_every_release_of_a_deploy() {
    deploy web shop:2 never
    deploy cart shop:2
    exits 0 sh -c "$(printed production-is-broken.md)"
    until_true has_phase web Failed
    until_true has_phase cart Failed
    has_phase idle Initialized
}

test_3_a_pipeline_fails_at_a_rejection_and_aborts_the_rest() {
    deploy web shop:3 never
    until_true has_phase web Progressing
    exits 1 sh -c "$(printed verdict.md)"
    says 'shop/cart: shop:2 was rejected'
    until_true has_phase web Failed
}

run_cases
