#!/usr/bin/env bash
# AddressSanitizer reports faults inside an arena and a YAML tree. Only the sanitized builds run this.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
planted=${coalmine%/*}/planted-faults

reports() { # FAULT KIND
    ASAN_OPTIONS=symbolize=0 UBSAN_OPTIONS='' exits 1 "$planted" "$1"
    says "AddressSanitizer: $2"
}

test_correct_use_is_not_reported() {
    exits 0 "$planted"
}
test_an_overflow_is_reported() {
    reports padding heap-buffer-overflow
    reports next-block heap-buffer-overflow
    reports yaml-text heap-buffer-overflow
}
test_a_use_after_clearing_is_reported() {
    reports cleared heap-use-after-free
    reports cleared-yaml heap-use-after-free
}
run_cases
