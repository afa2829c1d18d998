#!/usr/bin/env bash
# An export gets no confident verdict from a guess about its gaps, unit, series or start.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

rows() { # FIRST STEP VALUE...: the first row is FIRST minutes after the deploy at 10:00
    local minute=$((600 + $1)) step=$2 value
    echo time,value
    for value in "${@:3}"; do
        printf '2026-03-04 %02d:%02d:00,%s\n' $((minute / 60)) $((minute % 60)) "$value"
        minute=$((minute + step))
    done
}
times() { yes "$2" | head -n "$1"; } # COUNT VALUE
export_of() { # FIRST STEP VALUE...: NxVALUE stands for N rows
    local values=() value
    for value in "${@:3}"; do
        [[ $value == *x* ]] || value=1x$value
        mapfile -t -O "${#values[@]}" values < <(times "${value%%x*}" "${value#*x}")
    done
    rows "$1" "$2" "${values[@]}" >"${file-e.csv}"
}
rate='request-success-rate: {csv: e.csv}' latency='request-duration: {csv: e.csv}'
scenario() { # PHASE SOURCES: with checks every minute, they come at 2m, 3m, … 6m
    cat >s.yaml <<END
clock: 2026-03-04 10:00:00
canary:
  provider: istio
  analysis:
    interval: ${interval-1m}
    threshold: 3
    maxWeight: 50
    stepWeight: 10
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
metrics: {$2}
expect: {phase: $1}
END
}
is_known() { # PHASE SOURCES
    scenario "$@"
    exits 0 "$coalmine" test --require-expect s.yaml
    exits 0 "$coalmine" simulate s.yaml -o json
    does_not_say notKnown
    exits 0 "$coalmine" simulate s.yaml
    does_not_say '? '
}
is_not_known() { # PHASE SOURCES
    scenario "$@"
    exits 1 "$coalmine" test --require-expect s.yaml
    exits 0 "$coalmine" simulate s.yaml -o json
    jq -e '.. | .notKnown? | strings' "$out" >/dev/null
    exits 0 "$coalmine" simulate s.yaml
    grep -q "^? .*: $1 at " "$out" || fail "the verdict has no ?: $(cat "$out")"
    says '? not known: '
}

test_one_bad_row_of_five_minutes_is_no_certain_rollback() {
    export_of 2 5 90 4x100
    is_not_known Failed "$rate"
    says 'e.csv: the rows are too far apart to show how long the fault lasted'
    says 'Export a row every 1m, or set lookback: 24h'
    is_known Failed 'request-success-rate: {csv: e.csv, lookback: 24h}'
}

test_the_report_also_says_that_the_verdict_is_not_known() {
    export_of 2 5 90 4x100
    scenario Failed "$rate"
    exits 0 "$coalmine" simulate s.yaml --db run.db
    exits 0 "$coalmine" report run.db -o run.html
    grep -q 'not known: a real release may end differently' run.html || fail 'the report is certain'
}

test_a_fault_that_begins_between_two_rows_is_no_certain_promotion() {
    export_of -3 5 2x100 10x90 # the first bad row is at 7m, after the last check
    is_not_known Succeeded "$rate"
}

test_a_dip_in_two_files_is_doubted_as_one() {
    export_of 2 5 90 4x100
    file=slow.csv export_of 2 5 900 4x200
    is_not_known Failed "$rate, request-duration: {csv: slow.csv}"
}

test_coarse_rows_keep_a_verdict_that_no_gap_changes() {
    export_of 0 5 12x90
    is_known Failed "$rate"
    export_of 0 5 12x100
    is_known Succeeded "$rate"
    export_of 0 5 3x100 9x90 # the fault begins after 10m
    is_known Succeeded "$rate"
    export_of 0 2 100 90 100 20x90
    is_known Failed "$rate"
}

test_a_gap_leaves_the_other_starts_known() {
    export_of -3 5 2x100 10x90
    scenario Succeeded "$rate"
    exits 0 "$coalmine" simulate s.yaml --start any
    says 'too far apart'
    says 'starts rolled back'
}

test_a_latency_that_may_be_in_seconds_is_not_promoted() {
    export_of 0 1 20x0.9
    is_not_known Succeeded "$latency"
    is_known Failed 'request-duration: {csv: e.csv, unit: s}'
    is_known Succeeded 'request-duration: {csv: e.csv, unit: ms}'
    export_of -2 1 2x0.2 20x2.4
    is_not_known Succeeded "$latency"
    export_of 0 1 20x4
    is_not_known Succeeded "$latency"
    says 'If these are seconds'
    is_known Succeeded 'request-duration: {csv: e.csv, unit: ms}'
}

test_a_latency_whose_unit_changes_nothing_is_known() {
    export_of 0 1 20x0.2
    is_known Succeeded "$latency"
    export_of 0 1 20x230
    is_known Succeeded "$latency"
    export_of 0 1 20x90
    file=slow.csv export_of 0 1 20x0.9
    is_known Failed "$rate, request-duration: {csv: slow.csv}"
}

two_series() { # FIRST LAST: two rows for each minute
    file=first.csv export_of 0 1 "20x$1"
    file=last.csv export_of 0 1 "20x$2"
    paste -d '\n' first.csv last.csv | sed 1d >e.csv
}
test_the_last_of_two_series_decides_only_if_they_agree() {
    two_series 80 100
    is_not_known Succeeded "$rate"
    two_series 100 80
    is_not_known Failed "$rate"
    two_series 80 90
    is_known Failed "$rate"
}

test_rows_that_begin_at_the_first_check_keep_their_dates() {
    export_of 2 1 5x100 10x90 # bad from 7m
    is_known Succeeded "$rate"
    does_not_say moved
    export_of 2 1 3x93 10x100
    is_known Failed "$rate"
    says 'from 2026-03-04T10:02:00Z to 2026-03-04T10:04:00Z'
    export_of 9 1 12x93 40x100 # the checks at 10m, 15m and 20m fail
    interval=5m is_known Failed "$rate"
}

test_rows_that_begin_after_the_first_check_are_moved_up_to_it() {
    export_of 7 1 3x93 10x100
    is_known Failed "$rate"
    says 'the rows were moved 5m earlier, because they begin after the first check'
    echo 'until: 6m' >>s.yaml
    exits 0 "$coalmine" test s.yaml
    says 'the rows were moved 5m earlier'
}

test_the_rows_of_the_primary_move_with_those_of_the_canary() {
    export_of 7 1 13x100
    file=primary.csv export_of -5 1 30x100
    scenario Succeeded 'request-success-rate: {canary: {csv: e.csv}, primary: {csv: primary.csv}}'
    exits 0 "$coalmine" simulate s.yaml
    says "the rows were moved 5m earlier, because the canary's begin after the first check"
}

test_rows_that_begin_half_an_hour_late_start_the_run() {
    export_of 30 1 2x100 3x93 10x100
    is_known Failed "$rate"
    says 'the run began at the first row, because clock is outside the rows'
}

test_a_first_row_with_an_error_is_refused_and_not_dropped() {
    export_of 0 1 '2x#DIV/0!' 3x93 10x100
    sed -i '1s/^/query,group,/; 2,$s/^/ok,cart,/' e.csv
    scenario Succeeded "$rate"
    exits 3 "$coalmine" test s.yaml
    says 'e.csv:2:'
    says '#DIV/0!'
}

test_settings_share_a_file_only_if_they_read_it_alike() {
    export_of 0 1 20x100,90,0.1
    sed -i '1s/.*/time,good,bad,errors/' e.csv
    local source names=(good bad errors ratio) sources=('name: good' 'name: bad' 'name: errors, unit: error-percent' 'name: errors, unit: error-ratio')
    for source in 0 1 2 3; do
        scenario Succeeded "request-success-rate: {csv: e.csv, ${sources[source]}}"
        mv s.yaml "${names[source]}.yaml"
    done
    exits 0 "$coalmine" simulate good.yaml bad.yaml errors.yaml ratio.yaml --set analysis.threshold=2,4 -o json
    equals "$(jq -r '.[] | .scenario + " " + .canaries[0].phase' "$out" | sort | uniq -c | xargs)" \
        '3 bad Failed 3 errors Succeeded 3 good Succeeded 3 ratio Failed'
}

refuses_json() { # JSON TEXT
    echo "$1" >e.json
    scenario Succeeded 'request-success-rate: {prometheus: e.json}'
    exits 3 "$coalmine" simulate s.yaml
    says "$2"
}
test_json_of_another_vendor_is_named() {
    refuses_json '{"status": "ok", "res_type": "time_series", "series": []}' 'this is JSON of Datadog, expected an answer of Prometheus'
    refuses_json '{"data": {"type": "timeseries_response", "attributes": {}}}' 'this is JSON of Datadog'
    refuses_json '{"MetricDataResults": [{"Timestamps": [], "Values": []}]}' 'this is JSON of CloudWatch'
    refuses_json '{"Label": "5XXError", "Datapoints": []}' 'save the times and values as CSV'
    refuses_json '{"results": {}}' 'expected an answer of Prometheus'
    refuses_json '{"status": "error", "errorType": "bad_data", "error": "parse error"}' "the answer's status is not success"
}

run_cases
