#!/usr/bin/env bash
# An export of the error rate feeds request-success-rate if `unit` says so, and never by a guess.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/replayed_export.sh
. "$root/tests/support/replayed_export.sh"

errors() { # COLUMN USUAL BAD: a row a minute from 14:00, which is bad from 14:08
    {
        echo "\"Time\",$1"
        seq -f "2026-03-13 14:%02g:00,${2//%/%%}" 0 7
        seq -f "2026-03-13 14:%02g:00,${3//%/%%}" 8 29
    } >panel.csv
}
replay() { # FIELDS [PHASE]: the checks begin at 14:07
    scenario "request-success-rate: {csv: panel.csv${1:+, $1}}" 'clock: 2026-03-13 14:05:00' "expect: {phase: ${2-Failed}}"
}
stops_at_93_percent() {
    exits 0 "$coalmine" test --require-expect s.yaml
    says 'rolled back because request-success-rate was 93.00% (min 99%)'
    does_not_say warning
}

test_errors_are_read_in_percent_or_as_a_ratio() {
    errors 5xx 0.1 7
    replay 'unit: error-percent'
    stops_at_93_percent
    exits 0 "$coalmine" simulate s.yaml
    says 'read column "5xx" as errors in percent: 30 samples with success rates from 93% to 99.9%'
    errors 5xx 0.001 0.07
    replay 'unit: error-ratio'
    stops_at_93_percent
    errors 5xx 0.1% 7% # the unit in a cell wins
    stops_at_93_percent
    errors 'Error rate' 7 7
    replay 'unit: error-percent'
    sed -i /clock/d s.yaml
    stops_at_93_percent
}

test_an_answer_of_prometheus_may_have_errors() {
    echo '{"status":"success","data":{"resultType":"matrix","result":[{"metric":{},"values":[[1773410400,"0"],[1773410580,"0.07"]]}]}}' >errors.json
    scenario 'request-success-rate: {prometheus: errors.json, unit: error-ratio, lookback: 1h}' 'expect: {phase: Failed}'
    stops_at_93_percent
}

test_errors_exactly_at_the_bound_pass() {
    errors 5xx 0 0.0007
    replay 'unit: error-ratio' Succeeded
    sed -i 's/min: 99/min: 99.93/' c.yaml
    exits 0 "$coalmine" test s.yaml
}

test_without_the_unit_nothing_is_inverted_and_the_warning_names_it() {
    local values
    for values in 'Errors 0.1 7' 'Value 0.1 7' 'Value 0.001 0.07'; do
        # shellcheck disable=SC2086 # three arguments
        errors $values
        replay ''
        exits 1 "$coalmine" test --require-expect s.yaml
        says 'add `unit: error-percent`, or `unit: error-ratio` for 0 to 1'
    done
}

test_successes_that_are_declared_as_errors_get_a_warning() {
    local values
    for values in 'Success 99.9 93' 'Value 99.9 93' 'Value 99.9 99.5'; do
        # shellcheck disable=SC2086 # three arguments
        errors $values
        replay 'unit: error-percent'
        exits 1 "$coalmine" test --require-expect s.yaml
        says 'If these are successes, write `unit: percent`'
    done
}

test_an_empty_cell_is_no_value_and_no_cause_of_a_test() {
    errors 5xx 0.1 ''
    replay 'unit: error-percent'
    exits 1 "$coalmine" test --require-expect s.yaml
    says 'request-success-rate had no value'
    says 'the row is empty at 2026-03-13T14:08:00Z. If that means no errors, write 0'
}

test_a_value_that_is_no_error_rate_is_refused() {
    errors 5xx 0.1 7
    replay 'unit: error-ratio'
    exits 3 "$coalmine" test s.yaml
    says 'panel.csv has an error rate of 700%, expected 0% to 100%'
    says 'write error-percent'
    errors 5xx 0 -1
    exits 3 "$coalmine" test s.yaml
    says 'an error rate of -100%'
}

test_only_the_built_in_success_rate_has_these_units() {
    errors 5xx 0.1 7
    scenario 'request-duration: {csv: panel.csv, unit: error-percent}'
    exits 3 "$coalmine" test s.yaml
    says 'error-percent is no unit of metric request-duration'
    replay 'unit: error-percent'
    sed -i 's/name: request-success-rate,/& query: up,/' c.yaml
    exits 3 "$coalmine" test s.yaml
    says 'only built-in metrics have a unit'
    replay 'unit: s'
    exits 3 "$coalmine" test s.yaml
    says 'error-ratio or error-percent'
}

test_the_field_column_points_to_name() {
    errors 4xx,5xx 3,0.1 3,7
    replay 'column: 5xx, unit: error-percent'
    exits 3 "$coalmine" test s.yaml
    says 'choose the column with `name: COLUMN`'
    equals "$(cat "$out" "$err" | grep -c ': error: ')" 1
    replay 'name: 5xx, unit: error-percent'
    stops_at_93_percent
}

run_cases
