#!/usr/bin/env bash
# `diff` and `test` judge good releases by the table `week` of a MetricSeries. The expected shares follow from its hours.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

fast='40ms, 70%, 99.9%, 100%, 100%'
slow='200ms, 0%, 10%, 80%, 100%'

week() { # EXPRESSION of awk, in `day` (0 is Monday 2026-03-02) and `hour`: the text of a row after its start
    cat >series.yaml <<'END'
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: cart, namespace: shop}
spec:
  requests: 200
  errors: 0.1%
  latency: {p70: 50ms, p99.9: 100ms, p100: 250ms, mean: 40ms}
  series: []
  week:
    end: 2026-03-09T00:00:00Z
    columns: [start, requests, errors, mean, 50ms, 100ms, 250ms, 500ms]
    rows:
END
    awk -v good="200, 0.1%, $fast" -v failing="200, 2%, $fast" -v slow="200, 0.1%, $slow" 'BEGIN {
        for (day = 0; day < 7; day++) for (hour = 0; hour < 24; hour++)
            printf "      - [2026-03-%02dT%02d:00:00Z, %s]\n", day + 2, hour, ('"$1"') }' >>series.yaml
}
edit() { # SED-SCRIPT: writes old.yaml and new.yaml
    cat >old.yaml <<'END'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: cart
  namespace: shop
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [20, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 96}}
      - {name: request-duration, thresholdRange: {max: 1000}}
END
    sed "$1" old.yaml >new.yaml
}
stricter='s/min: 96/min: 99/'
compare() { # EXIT-CODE [ARGUMENT]...
    exits "$1" "$coalmine" diff --exit-code --runs 1000 old.yaml new.yaml series.yaml "${@:2}"
}
verdict_has() { # MARK [TEXT]
    local line
    line=$(grep -m 1 '^✗\|^✓\|^?' "$out")
    [[ $line == "$1"*"${2-}"* ]] || fail "expected the verdict '$*' in:"$'\n'"$(cat "$out")"
}
loses() { # SHARE, to within two points
    "$coalmine" diff --runs 1000 old.yaml new.yaml series.yaml -o json |
        jq -e --argjson share "$1" '1 - .b.sweep.cells[0].promote.p | debug | . - $share | fabs < 0.02'
}

test_a_cross_names_the_hours_of_the_day_that_lose_releases() {
    week 'hour >= 22 || hour < 4 ? failing : good'
    edit "$stricter"
    compare 1
    verdict_has ✗ 'in the saved week, mostly from 22:00 to 04:00 UTC, because metric request-success-rate fails.'
    loses 0.25
    exits 0 "$coalmine" test new.yaml series.yaml
    says 'healthy releases are rolled back in the saved week, mostly from 22:00 to 04:00 UTC'
}

test_a_slow_day_is_named_by_its_date() {
    week 'day == 2 && hour >= 6 && hour < 21 ? slow : good'
    edit 's/max: 1000/max: 200/'
    compare 1 -o text
    verdict_has ✗ 'mostly from 2026-03-04 06:00 to 21:00 UTC, because metric request-duration fails.'
    loses 0.09
}

test_a_window_avoids_the_bad_hours() {
    week 'hour < 6 ? failing : good'
    edit "$stricter"
    sed -i 's|^  namespace: shop|&\n  annotations: {coalmine.dev/window: 8-22}|' old.yaml new.yaml
    compare 0
    verdict_has ✓
    does_not_say moment
}

test_a_cross_needs_five_percent_and_two_points_more() {
    edit "$stricter"
    week 'day == 1 && hour < 6 ? failing : good' # 3.6% of the week
    compare 0
    verdict_has ✓
    week 'day == 1 && hour < 12 ? failing : good' # 7.1%
    compare 1
    week 'day == 1 && hour < 12 ? (hour < 10 ? "200, 30%, '"$fast"'" : failing) : good' # 6% before
    compare 0
    verdict_has ✓
}

test_an_incident_that_loses_over_a_tenth_gives_a_question_mark() {
    week 'day == 3 ? "200, 30%, '"$fast"'" : day == 5 && hour < 3 ? failing : good'
    edit "$stricter"
    compare 0 --runs 20000 # so many show that 1.8 points more are no chance
    verdict_has '?' 'Many healthy releases are lost, with or without this edit.'
    says 'mostly from 2026-03-05 00:00 to 2026-03-06 00:00 and from 2026-03-07 00:00 to 03:00 UTC'
}

test_only_a_close_call_gets_4000_good_releases() {
    local hours runs
    edit "$stricter"
    while read -r hours runs; do
        week "day * 24 + hour < $hours ? failing : good"
        exits 0 "$coalmine" diff old.yaml new.yaml series.yaml -o json
        equals "$(jq '.b.sweep.cells[0].runs' "$out")" "$runs"
    done <<'END'
2 1000
8 4000
80 1000
END
}

test_no_data_is_not_zero_requests() {
    edit 's/max: 1000/max: 900/'
    week 'day < 3 ? "no data" : good'
    loses 0
    week 'day < 3 ? 0 : good'
    loses 0.43
    week 'day < 3 ? "0, no data, no data, no data, no data, no data, no data" : good'
    loses 0.43
}

test_a_test_fails_only_if_the_week_and_its_last_day_lose_over_half() {
    edit "$stricter"
    week 'day >= 2 ? failing : good'
    exits 1 "$coalmine" test new.yaml series.yaml
    says 'healthy releases in the saved week, mostly from 2026-03-04 00:00 to 2026-03-09 00:00 UTC'
    week 'day < 5 ? failing : good'
    exits 0 "$coalmine" test new.yaml series.yaml
    says 'in its last day, 0% are'
    week 'day == 6 ? failing : good'
    exits 0 "$coalmine" test new.yaml series.yaml
}

test_one_slow_last_day_fails_no_test() {
    edit 's/max: 1000/max: 200/'
    week 'day == 6 ? slow : good'
    sed -i 's/^  latency: .*/  latency: {p10: 100ms, p80: 250ms, p99: 488ms, p100: 500ms}/' series.yaml
    exits 0 "$coalmine" test new.yaml series.yaml
    says 'that of a faster hour'
    sed -i "s/$fast/$slow/" series.yaml
    exits 1 "$coalmine" test new.yaml series.yaml
}

test_a_table_of_means_judges_a_bound_on_the_mean() {
    week 'hour < 6 ? "200, 0%, 90ms" : "200, 0%, 40ms"'
    sed -i 's/mean, 50ms.*/mean]/; s/^  latency: .*/  latency: {mean: 40ms}/
        s/^  series: .*/  series: [{name: http_requests_total, labels: {namespace: [], pod: [], status: []}}, {name: d_seconds_sum, labels: {namespace: [], pod: []}}, {name: d_seconds_count, labels: {namespace: [], pod: []}}]/' series.yaml
    edit 's/max: 1000/max: 70/'
    sed -i 's/request-duration/request-mean-duration/; s|^  namespace: shop|&\n  annotations: {coalmine.dev/series: http_requests_total duration=d_seconds}|' old.yaml new.yaml
    compare 1
    verdict_has ✗ 'mostly from 00:00 to 06:00 UTC'
    loses 0.25
}

test_requests_beyond_the_last_column_can_break_a_bound() {
    week 'hour < 6 ? "200, 0%, 90%" : "200, 0%, 100%"' # p99 is 570ms at night
    sed -i 's/mean, 50ms.*/300ms]/' series.yaml
    edit 's/max: 1000/max: 400/'
    compare 1
    loses 0.25
    sed -i 's/^  series: .*/  series: [{name: d_seconds_bucket, labels: {le: ["0.3", +Inf]}}]/' series.yaml
    loses 0
}

test_a_check_mark_without_the_week_says_so() {
    local moment='knows only one moment'
    week 'hour < 6 ? failing : good'
    edit "$stricter"
    compare 0 --rps 200
    verdict_has ✓ "$moment"
    sed -i '/^  week:/,$d' series.yaml
    compare 0
    verdict_has ✓ "$moment"
    : >old.yaml
    compare 0
    verdict_has ✓ "$moment"
    week good
    compare 0
    verdict_has ✓
    does_not_say moment
}

test_a_week_in_which_no_release_can_start_is_not_used() {
    week 'day < 5 ? "no data" : good'
    edit 's|^  namespace: shop|&\n  annotations: {coalmine.dev/window: Mon-Fri 8-22}|'
    compare 0 -o json
    jq -e '.goodReleases.week == null and .b.sweep.cells[0].promote.p == 1' "$out"
    exits 0 "$coalmine" test new.yaml series.yaml
}

test_each_mistake_in_the_table_has_its_line() {
    local line change message
    edit ''
    while IFS='|' read -r line change message; do
        week good
        sed -i "$change" series.yaml
        exits 3 "$coalmine" test new.yaml series.yaml
        says "series.yaml:$line:"
        says "$message"
    done <<'END'
11|11s/requests, errors/errors, requests/|expected the column requests
11|11s/250ms/p99/|expected a bucket bound such as 100ms, got p99
11|11s/250ms/75ms/|bucket bounds must be above 0, and grow
14|14s/, 100%]/]/|expected 8 values, one for each column, got 7
14|14s/T01/T00/|a row must start after the row above it
14|14s/:00Z//|expected a time
14|14s/99.9%/60%/|the shares of a row cannot fall
14|14s/200/-1/|expected 0 to 10000000 requests a second
10|10s/03-09/03-08/|must end after the start of its last row
10|10s/03-09/04-09/|longer than 31 days
10|10d|`end` is missing
5|6d|a `week` needs `requests` and `errors`
END
}

test_a_curve_has_the_old_version_of_its_cells() {
    edit 's/min: 96/min: 99/; s|^  namespace: shop|&\n  annotations: {coalmine.dev/judge.request-success-rate: threshold if-primary-fails=pass}|'
    exits 0 "$coalmine" sweep new.yaml --rps 50 --errors 2%,10% --runs 200 -o json
    jq -e '[.cells[] | .rollback.p, .curve[]?[1]] | debug | min > 0.8' "$out"
}

run_cases
