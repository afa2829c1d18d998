#!/usr/bin/env bash
# `scenario` turns releases whose metrics gather requests, as those of `init --prometheus` do, into tests.
# The records in stored/ come from the operator:
#   flight-gather.db               the Canary of `init` with a real Prometheus: b2/s02 is promoted, and b2/s03 is rolled back
#   flight-gather-shared-fault.db  the life metrics/scanner-at-a-gateway.yaml
#   flight-gather-silent.db        the life metrics/kept-connections-after-a-few-requests.yaml
#   flight-gather-too-few.db       the life drawn/secret-rotated-at-the-end-of-max-wait.yaml
#   flight-gather-few-errors.db, -slow-promotion.db, -early-tick.db   the seeds 72, 59 and 39 of `swarm --troubles first-canary`
#   flight-failed-save.db, flight-growing-primary.db   the seeds 115 and 251 of `swarm`
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

becomes_test() { # RECORD CANARY SUMMARY OPTION...
    gzip -dc "$root/tests/golden/stored/$1.db.gz" >flight.db
    rm -f s.yaml
    exits 0 "$coalmine" scenario flight.db "$2" -o s.yaml "${@:4}"
    does_not_say differs
    exits 0 "$coalmine" test --require-expect s.yaml
    says "s.yaml: $3"
}
breach='rolled back because request-success-rate was 97.01% (min 99%)'

test_the_releases_of_the_canary_from_init_become_tests() {
    becomes_test flight-gather b2/s02 promoted
    becomes_test flight-gather b2/s03 "$breach"
    becomes_test flight-gather b2/s03 "$breach" --anonymous
}

test_a_wait_at_the_end_of_the_record_does_not_stop_a_looser_canary() {
    becomes_test flight-gather b2/s03 "$breach"
    sed -n '/^canary:/,/^world:/s/^  //p' s.yaml >canary.yaml
    becomes_test flight-gather b2/s03 "$breach" --refer-to canary.yaml
    sed -i 's/min: 99$/min: 90/' canary.yaml
    exits 1 "$coalmine" test s.yaml
    says 'phase is Succeeded, expected Failed'
}

test_a_release_that_lacked_requests_is_not_tried_again() {
    becomes_test flight-gather-too-few test/podinfo 'rolled back because request-success-rate could not be read'
    grep -q 'neither version had requests' s.yaml
}

test_an_old_value_of_a_silent_canary_is_no_value() {
    becomes_test flight-gather-silent test/podinfo 'rolled back because request-success-rate had no value'
}

test_a_fault_of_the_primary_still_excuses_the_canary() {
    becomes_test flight-gather-shared-fault test/podinfo promoted
}

test_a_check_with_too_few_errors_for_a_disaster_stays_one_failed_check() {
    becomes_test flight-gather-few-errors test/podinfo 'rolled back because request-success-rate was 10.00% (min 99%)'
    exits 0 "$coalmine" simulate s.yaml
    says 'failed checks threshold reached 3'
}

test_a_promotion_waits_as_long_as_it_did_for_the_primary() {
    becomes_test flight-gather-slow-promotion test/podinfo promoted
    becomes_test flight-gather-early-tick test/podinfo promoted
}

test_a_tick_that_went_on_without_all_pods_of_the_primary_is_no_wait() {
    becomes_test flight-failed-save test/podinfo promoted --at 2026-01-01T00:00:45Z
    becomes_test flight-growing-primary test/podinfo promoted --at 2026-01-01T00:00:41Z
}

run_cases
