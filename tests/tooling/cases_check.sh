#!/usr/bin/env bash
# The helpers of shell tests fail when they should.
. "$(dirname "$0")/../support/cases.sh"

script() { # BODY: writes a test with that case, and one that passes
    printf '. %q\ntest_first() { %s; }\ntest_second() { true; }\nrun_cases\n' "$root/tests/support/cases.sh" "$1" >script
}

test_a_broken_expectation_fails_only_its_case() {
    for body in 'false; true' 'exits 0 false' 'exits 0 echo a; says b' 'exits 0 echo a; does_not_say a' 'equals a b'; do
        script "$body"
        exits 1 env CASE= bash script
        says 'not ok - first'
        grep -qx 'ok - second' "$out"
    done
}

test_a_run_without_a_case_fails() {
    script true
    exits 0 env CASE=first bash script
    exits 1 env CASE=third bash script
}

run_cases
