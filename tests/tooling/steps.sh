#!/usr/bin/env bash
# The summary of CI and of make release-check calls a step ok only if all of it ran.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

summary() { # STEPS: prints the verdict of each, and exits as the check does
    bash -c ". '$root/scripts/steps.sh'; $1; finish_steps" >all
    local status=$?
    sed '1,/^== the steps/d; $d' all | cut -c 10-16 | sed 's/ *$//' | sort | paste -sd ,
    return $status
}
gives() { # CODE VERDICTS STEPS
    exits "$1" summary "$3"
    equals "$(cat "$out")" "$2"
}

test_a_step_that_ran_whole_is_ok() {
    gives 0 ok,ok 'step true; step echo "10 passed, 0 failed, 0 skipped"'
}
test_a_step_that_ran_nothing_is_skipped() {
    gives 0 skipped 'step sh -c "exit 77"'
    gives 0 skipped 'step echo "0 passed, 0 failed, 1 skipped"'
    gives 0 skipped 'step echo "cluster-check: SKIPPED: Go is not installed"'
    gives 0 skipped 'step printf "%s\n" "skipped: a kubelet needs root" "make[1]: Leaving directory"'
}
test_a_step_that_skipped_some_tests_ran_in_part() {
    gives 0 'in part' 'step echo "101 passed, 0 failed, 10 skipped"'
}
test_a_failure_counts_whatever_the_step_prints() {
    gives 1 FAILED,ok 'step sh -c "echo 0 passed, 1 failed, 1 skipped; exit 1"; step true'
}
test_steps_beside_each_other_have_their_own_verdicts() {
    gives 1 FAILED,ok,skipped 'beside echo "skipped: no node"; beside false; step echo done'
}
test_a_step_prints_its_cpu_seconds_and_keeps_its_errors() {
    exits 0 summary 'step perl -e "warn q(complaint); 1 while (times)[0] < 1"'
    says complaint
    grep -qE ' ok +[1-9][0-9]* s of CPU  perl' all
}
run_cases
