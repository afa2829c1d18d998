#!/usr/bin/env bash
# audit, tune and prove give their answer first, then one table, and then what to do.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
examples=$root/docs/whatif

begins() { [[ $(<"$out") == "$1"* ]] || fail "expected '$1' at the start of: $(<"$out")"; }
tune() { exits "$1" "$coalmine" tune "$examples/gloo.yaml" --rps 5 --runs 2000 "${@:2}"; } # CODE OPTION...
prove() { exits 0 "$coalmine" prove "$examples/istio.yaml" --mishaps 0 "$@"; }

test_audit_marks_each_canary_and_shows_the_figures_of_its_json() {
    local caught
    set -- "$examples"/shop/{search,mailer}.yaml --since 2d --runs 200 --generate --db audit.db
    exits 0 "$coalmine" audit "$@" -o json
    caught=$(jq '.canaries[0].caught * 100 | round' "$out")
    exits 0 "$coalmine" audit "$@"
    begins '1 of 2 Canaries misses the objective, and 1 could not be modelled.'
    grep -E "^✗ prod/search  .*  $caught(\.0)?%  " "$out"
    says '? prod/mailer'
    says 'prod/search: exclude the primary from its query'
    says 'time to rollback: at 100% errors, from the start'
    does_not_say profile
}
test_audit_calls_no_deployment_a_canary() {
    exits 3 "$coalmine" audit "$root/docs/guides/shop/app.yaml"
    begins '1 service could not be modelled.'
}
test_audit_tells_gains_from_costs() { # a higher threshold forgives more, and reacts later
    exits 0 "$coalmine" audit "$examples/shop/checkout.yaml" --generate --runs 1000
    says 'prod/checkout: threshold: 2 → '
    says 'Gain: false rollbacks'
    says 'Cost: time to rollback from the start 4m → '
}
test_tune_names_what_changes_and_prints_only_comments_beside_the_patch() {
    tune 0 --set analysis.interval=10s --set analysis.threshold=5,8
    begins '# Recommended: threshold 5 → 8. '
    grep '^# ✓ .* 10s, 8  (recommended)$' "$out"
    grep '^# ✗ .* 10s, 5  (current)$' "$out"
    equals "$(grep -v '^#' "$out")" $'spec:\n  analysis:\n    interval: 10s\n    threshold: 8'
}
test_tune_shows_the_current_setting_outside_its_grid() {
    tune 0 --set analysis.threshold=8
    grep '^# ✗ .*s  (current)$' "$out"
}
test_tune_has_the_slow_requests_of_the_current_setting_in_its_json() {
    local shown
    set -- --latency 50ms,200ms --catch 'latency x3@95%' --set analysis.threshold=8
    tune 1 "$@"
    shown=$(awk '/\(current\)/ {print $5}' "$out")
    tune 1 "$@" -o json
    jq -e ".present[0].bad.canaryRequests - $shown | fabs < 0.06" "$out"
}
test_tune_begins_with_the_reason_if_no_setting_is_left() {
    tune 1 --max-duration 1s
    begins '# No setting of the grid meets the objective: '
}
test_prove_names_the_condition_of_its_longest_release() {
    prove
    grep '✓ duration of any release \* .*, if gates are open$' "$out"
    says '* Only while metrics are readable'
    prove -o wide
    grep '✓ every release ends within .* metrics have enough data' "$out"
}
test_prove_names_a_wait_that_is_most_of_a_time() {
    exits 0 "$coalmine" prove "$root/scenarios/whole-release/window-good.yaml" --mishaps 0
    grep -A1 'duration of a healthy release' "$out" | grep -x ' *including the wait for a window; otherwise 30m'
}
test_prove_names_another_profile_and_calls_nothing_broken_proved() {
    prove --profile flagger-1.44
    begins 'test/istio, profile flagger-1.44: '
    says ✗
    does_not_say Proved
}
run_cases
