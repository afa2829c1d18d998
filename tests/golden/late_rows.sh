#!/usr/bin/env bash
# Every screen says that an export turns bad after the last check, and what would reach that fault.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/replayed_export.sh
. "$root/tests/support/replayed_export.sh"
command -v gnuplot >/dev/null || skip 'gnuplot is missing'

rows() { # FILE USUAL FROM:TO:VALUE...: a row a minute from 14:00 to 14:59; TO is the first usual minute
    local minute value fault from to bad
    for minute in {0..59}; do
        value=$2
        for fault in "${@:3}"; do
            IFS=: read -r from to bad <<<"$fault"
            if ((minute >= from && minute < to)); then value=$bad; fi
        done
        printf '2026-03-13 14:%02d:00,%s\n' "$minute" "$value"
    done >"$1"
}
replay() { # FROM:TO:VALUE...: without failures, the checks are at 14:02 to 14:06. $expect and $clock replace their lines.
    rows rate.csv 99.9 "$@"
    scenario "request-success-rate: {csv: rate.csv}${latency:+, request-duration: {csv: $latency\}}" \
        "${clock-clock: 2026-03-13 14:00:00}" "${expect-expect: {phase: Failed\}}"
}
annotate() { sed -i "s|namespace: prod|&, annotations: {$1}|" c.yaml; }
ends_with() { equals "$(tail -n 1 "$out")" "$1"; }
report() { # FILE: its contents are then the output
    exits 0 "$coalmine" simulate s.yaml --db r.db
    if [[ $1 == *.html ]]; then PATH=/nonexistent exits 0 "$coalmine" report r.db -o "$@"; else exits 0 "$coalmine" report r.db -o "$@"; fi
    cp "$1" "$out"
}
is_silent() {
    exits 0 "$coalmine" simulate s.yaml
    does_not_say 'after the last check'
}

leak=15:50:92 dip=3:5:98.5
onset='turns bad at 14:15, 9m after the last check'
# Five failed checks follow those nine minutes.
advice='To reach that, make the analysis 14m longer, for example with a bake time (coalmine.dev/watch: 14m)'

test_every_screen_names_the_fault_and_the_bake_time() {
    replay $leak
    exits 0 "$coalmine" simulate s.yaml
    ends_with "warning: rate.csv $onset. $advice"
    exits 0 "$coalmine" simulate s.yaml -o json
    equals "$(jq -r '.[0].warnings[]' "$out")" "warning: rate.csv $onset. $advice"
    exits 0 "$coalmine" simulate s.yaml --set analysis.threshold=1,2
    ends_with "rate.csv $onset. $advice."
    exits 1 "$coalmine" test s.yaml
    equals "$(sed -n 2p "$out")" "  c.yaml:9: rate.csv $onset. $advice"
    does_not_say 'its bound'
    report r.html
    says "<h1 class=\"doubtful\">v2 was promoted after 8m (14:08:00), but the export $onset</h1>"
    says "$advice"
    report r.svg
    says "The export $onset."
    says "$advice."
}

test_the_advice_stops_the_fault_in_every_strategy() {
    replay $leak
    annotate 'coalmine.dev/watch: 14m'
    exits 0 "$coalmine" test --require-expect s.yaml
    does_not_say warning
    sed -i 's/watch: 14m/watch: 3m/' c.yaml
    exits 1 "$coalmine" test s.yaml
    says 'make the analysis 11m longer, for example with a bake time (coalmine.dev/watch: 14m)'

    replay $leak
    sed -i 's/maxWeight: 50/iterations: 5/; s/stepWeight: 10/match: [{headers: {beta: {exact: "1"}}}]/' c.yaml
    exits 1 "$coalmine" test s.yaml
    says 'make the analysis 14m longer, for example with more `iterations`'
    sed -i 's/iterations: 5/iterations: 19/' c.yaml
    exits 0 "$coalmine" test --require-expect s.yaml

    replay $leak
    sed -i s/istio/kubernetes/ c.yaml
    annotate 'coalmine.dev/in-place: "true", coalmine.dev/series: istio, coalmine.dev/step-lengths: 50=1m'
    exits 1 "$coalmine" test s.yaml
    says 'longer, for example with a longer last step (coalmine.dev/step-lengths)'
    sed -i "s/50=1m/50=$((1 + $(sed -n 's/.*analysis \([0-9]*\)m longer.*/\1/p' "$out")))m/" c.yaml
    exits 0 "$coalmine" test --require-expect s.yaml
}

test_a_rollback_at_an_earlier_dip_is_marked() {
    replay $dip $leak
    exits 0 "$coalmine" simulate s.yaml --set analysis.threshold=1,2,3
    says '2 settings meet every expectation, but only because of an earlier dip: analysis.threshold=1; analysis.threshold=2'
    says 'rate.csv turns bad at 14:15, 7m after the last check. To reach that'
    exits 0 "$coalmine" simulate s.yaml --set analysis.threshold=2,5 --set watch=12m
    ends_with '2 settings meet every expectation: analysis.threshold=2 watch=12m (only because of an earlier dip); analysis.threshold=5 watch=12m'
    sed -i 's/threshold: 5/threshold: 2/' c.yaml
    exits 0 "$coalmine" test --require-expect s.yaml
    says 'An earlier dip caused the rollback'
}

test_the_dip_may_be_in_another_export() {
    latency=p99.csv replay $leak
    rows p99.csv 230 3:5:700
    exits 0 "$coalmine" simulate s.yaml --set analysis.threshold=2
    says '1 setting meets every expectation, but only because of an earlier dip'
    rows p99.csv 230 3:50:700 # the same incident, which the latency shows first
    is_silent
}

test_the_export_that_turns_bad_first_is_named() {
    latency=p99.csv replay $leak
    rows p99.csv 230 12:50:900
    exits 0 "$coalmine" simulate s.yaml
    says 'p99.csv turns bad at 14:12, 6m after the last check'
    does_not_say 'rate.csv turns bad'
}

test_only_the_canary_of_the_export_is_named() {
    replay $leak
    { sed s/shop/cart/g c.yaml && echo --- && cat c.yaml; } >both.yaml
    cat >s.yaml <<END
clock: 2026-03-13 14:00:00
canary: both.yaml
canaries: {shop: {metrics: {request-success-rate: {csv: rate.csv}}}}
END
    exits 0 "$coalmine" simulate s.yaml
    equals "$(grep 'turns bad' "$out")" "warning: shop: rate.csv $onset. $advice"
    report r.html --canary prod/cart
    says '<h1 class="good">v2 was promoted after 8m (14:08:00)</h1>'
}

test_a_stated_start_gets_no_later_clock_to_paste() {
    local faults
    for faults in $leak 20:21:80; do
        replay "$faults"
        exits 0 "$coalmine" simulate s.yaml
        does_not_say 'set clock'
    done
    clock='' replay $leak
    is_silent
    says 'clock must be the time of the deploy; only if that was when these rows begin, set clock: 2026-03-13T14:15:00Z'
    exits 1 "$coalmine" test s.yaml
    says "s.yaml:2: the run began at this file's first row, and ended before its fault"
    does_not_say 'its bound'
    sed -i 's/rate.csv/&, start: 0s/' s.yaml
    exits 0 "$coalmine" simulate s.yaml
    says "$onset"
    does_not_say 'set clock'
}

test_a_bound_that_lets_the_fault_pass_is_still_blamed() {
    local start
    for start in '' 'clock: 2026-03-13 14:00:00'; do
        clock=$start replay 0:50:99.2 55:56:80
        exits 1 "$coalmine" test s.yaml
        says 'its bound (min 99%) lets 99.20% pass'
    done
}

test_stray_rows_and_caught_incidents_get_no_warning() {
    replay 20:24:80 # too short for five failed checks
    is_silent
    replay 20:21:80
    sed -i 's/threshold: 5/threshold: 1/' c.yaml
    is_silent
    replay 0:50:92
    is_silent
    replay 0:9:92 20:59:90 # it pauses and returns
    is_silent
    expect='expect: {phase: Succeeded}' replay $leak
    is_silent
}

test_a_fault_more_than_four_hours_later_gets_no_warning() {
    replay
    seq -f '2026-03-13 18:%02g:00,92' 7 30 >>rate.csv
    is_silent
    replay
    seq -f '2026-03-13 18:%02g:00,92' 6 30 >>rate.csv
    exits 0 "$coalmine" simulate s.yaml
    says 'turns bad at 18:06, 4h after the last check'
}

test_the_page_folds_the_notes_unless_they_doubt_the_verdict() {
    replay $leak
    report r.html
    says '<details>'
    says '<p>There is no data for request-duration, so those values are assumed.</p>'
    sed -i 's/:00,/:00 CET,/' rate.csv
    report r.html
    says '<p class="warning">rate.csv: clock was read as a time in CET'
    clock='' replay $leak
    report r.html
    says '<details open>'
}

test_a_database_without_the_table_still_has_a_report() {
    replay $leak
    report r.html
    sqlite3 r.db 'DROP TABLE late_rows'
    exits 0 "$coalmine" report r.db -o r.svg
}

run_cases
