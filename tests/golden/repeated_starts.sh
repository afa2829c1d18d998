#!/bin/bash
# `simulate --start any` simulates no start that repeats an earlier release. Under a release window it simulates every start,
# so a window that is open during the whole export shows what the counts must be.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

# rows SEED GOOD SPREAD BAD...: six hours of a Tuesday, with bad values, empty cells and missing rows in short bursts
rows() {
    awk -v draw="$1" -v good="$2" -v spread="$3" -v bad="${*:4}" '
    function next_draw(n) { draw = (draw * 75 + 74) % 65537; return draw % n }
    BEGIN {
        kinds = split(bad, values)
        print "time,value"
        for (i = 0; i < 360; i++) {
            if (left-- <= 0) { fault = next_draw(14); left = fault == 2 ? 7 : next_draw(4) }
            value = fault == 0 ? values[1 + next_draw(kinds)] : fault == 1 ? "" : good + spread * next_draw(100) / 100
            if (fault != 2 || i == 0) printf "2026-03-03T%02d:%02d:00Z,%s\n", i / 60, i % 60, value
        }
    }'
}

counts() { # counts ANNOTATIONS SCENARIO OPTION...
    rows 1 99 1 98.9 90 0 >rate.csv
    rows 2 300 200 500.4 501 9000 >duration.csv
    rows 3 99 1 98 80 >primary.csv
    cat >s.yaml <<EOF
canary:
  provider: istio
  annotations: {$1}
  analysis:
    {interval: 1m, threshold: 3, stepWeight: 20, maxWeight: 60, metrics: [
      {name: request-success-rate, thresholdRange: {min: 99}}, {name: request-duration, thresholdRange: {max: 500}}]}
$2
EOF
    exits 0 "$coalmine" simulate s.yaml --start any --set analysis.threshold=1 --output json "${@:3}"
    jq -c '.[].starts' "$out"
}

same_counts() { # same_counts ANNOTATION SCENARIO OPTION...
    local skipping simulated
    skipping=$(counts "$@")
    simulated=$(counts "coalmine.dev/window: Mon-Fri, $1" "${@:2}")
    equals "$skipping" "$simulated"
    equals "$(jq -s 'map(.rolledBack) | add > 0' <<<"$skipping")" true
    equals "$(jq -s 'map(.promoted) | add > 0' <<<"$skipping")" true
}

both='metrics: {request-success-rate: {csv: rate.csv}, request-duration: {csv: duration.csv}}'
judge=coalmine.dev/judge.request-success-rate

test_plain_bounds() { same_counts '' "$both"; }
test_flaggers_profile() { same_counts '' "$both" --profile flagger-1.44; }
test_a_model_counts_the_requests() { same_counts '' "$both"$'\nmodel: {requests: 2}'; }
test_a_test_remembers_checks() { same_counts "$judge: consecutive k=2" "$both"; }
test_a_disaster_rolls_back_at_once() { same_counts "$judge: threshold disaster=20" "$both"; }
test_a_verdict_needs_requests() { same_counts "$judge: threshold min-samples=100" "$both"$'\nmodel: {requests: 20}'; }
test_the_primary_excuses_a_failure() {
    same_counts "$judge: threshold if-primary-fails=pass" \
        'metrics: {request-success-rate: {canary: {csv: rate.csv}, primary: {csv: primary.csv}}, request-duration: 100}'
}

run_cases
