#!/usr/bin/env bash
# tests/run shows a sanitizer's report, even if the test ignores the process's output and exit code. Only the sanitized builds run this.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
planted=${coalmine%/*}/planted-faults

run_careless_test() { # FAULT
    printf '#!/usr/bin/env bash\n%q %q >/dev/null 2>&1 || true\n' "$planted" "$1" >careless
    chmod +x careless
    "$root/tests/run" ./careless
}

test_a_process_without_a_fault_passes() {
    exits 0 run_careless_test none
}
test_a_use_after_free_fails_the_test() {
    exits 1 run_careless_test cleared
    says 'AddressSanitizer: heap-use-after-free'
}
test_a_leak_fails_the_test() {
    exits 1 run_careless_test leak
    says 'detected memory leaks'
}
test_undefined_behaviour_fails_the_test() {
    exits 1 run_careless_test undefined
    says 'UndefinedBehaviorSanitizer: undefined-behavior tests/memory/planted_faults.c:'
}
test_a_sanitizer_that_cannot_start_says_why() {
    printf '#!/usr/bin/env bash\nulimit -c 0 -v 1000000\n%q\n' "$planted" >cramped
    chmod +x cramped
    exits 1 "$root/tests/run" ./cramped
    says 'AddressSanitizer failed to allocate'
}
run_cases
