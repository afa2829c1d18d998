#!/usr/bin/env bash
# The engine checks its preconditions (engine/require.h). Only the sanitized builds run this.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
planted=${coalmine%/*}/planted-faults
ulimit -c 0

test_a_share_of_100_percent_is_accepted() {
    exits 0 "$planted" none
}
test_a_share_above_100_percent_is_reported() {
    exits 134 "$planted" share
    says 'engine/enough_pods.c'
    says 'm->to <= '
}
run_cases
