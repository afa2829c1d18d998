#!/usr/bin/env bash
# `check`, `audit` and `diff` give no advice that the default verdict has made needless, and keep it where that verdict is off.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/quiet_service.sh
. "$root/tests/support/quiet_service.sh"

# ---- check ----

hurried() { # SETTING...: a burst stays for three checks, and a window has 4 requests and one scrape
    service interval=10s threshold=2 "$@"
    sed -i 's/interval: 1m, thresholdRange/interval: 25s, thresholdRange/; /request-duration/d; s/{min: 99}},/{min: 99}}]/' web.yaml
}
reported() { "$coalmine" check web.yaml --rps 2 "$@" | grep -oE 'CM(015|20[4589])' | sort -u | xargs; }

test_built_in_metrics_need_no_longer_window_and_no_higher_threshold() {
    hurried
    equals "$(reported)" ''
    hurried notes='series: istio'
    equals "$(reported)" ''
    hurried notes='judge.request-success-rate: consecutive k=2'
    equals "$(reported)" ''
}
test_the_findings_stay_wherever_the_default_verdict_is_off() {
    hurried
    equals "$(reported --profile flagger-1.44)" 'CM204 CM208 CM209'
    hurried notes='judge.request-success-rate: anytime bounds=ignore'
    equals "$(reported)" 'CM204 CM208 CM209'
    hurried
    sed -i "s|name: request-success-rate,|name: own, query: '$own_errors',|; s/min: 99/max: 1/" web.yaml
    equals "$(reported)" ''
    sed -i 's/{{ interval }}/25s/g' web.yaml # a fixed window has no count
    equals "$(reported)" 'CM204 CM208'
}
test_diff_reports_them_under_flaggers_profile() {
    hurried threshold=4 && sed 's/25s/30s/' web.yaml >old.yaml
    hurried
    for option in --profile=flagger-1.44 --comply=counted-requests; do
        exits 0 "$coalmine" diff old.yaml web.yaml --runs 100 $option
        says 'New warning CM204'
        says 'New warning CM208'
    done
    exits 0 "$coalmine" diff old.yaml web.yaml --runs 100
    does_not_say CM20
}
test_their_suppressions_stay_valid() {
    hurried
    sed -i 's/^    metrics:/    # coalmine: ignore CM204, CM208, CM209 a fast pipeline\n&/' web.yaml
    equals "$(reported)" ''
    exits 0 "$coalmine" check web.yaml --fail-on warning
}
test_a_threshold_that_outlasts_the_window_is_not_too_high() {
    service interval=10s threshold=13
    sed -i 's/interval: 1m, thresholdRange/interval: 2m, thresholdRange/' web.yaml
    equals "$(reported)" ''
    sed -i 's/threshold: 13/threshold: 14/' web.yaml
    equals "$(reported)" CM205
}

# ---- audit ----

audit() { "$coalmine" audit web.yaml --since 3d --runs 400 -o json "$@" >"$out" || [ $? = 1 ]; }
holds() { jq -e ".canaries[0] | $1" "$out" >/dev/null || fail "not true: $1"$'\n'"$(cat "$out")"; }

test_audit_advises_no_gather_if_another_change_meets_the_objective() {
    service interval=10s threshold=5
    audit --rps 3 --catch 3%@95%
    holds '(.fine | not) and .advice.caught >= 0.95 and (.advice.set | keys | all(startswith("judge.") | not))'
}

# ---- diff ----

removes_gather() { # RPS MARK EXIT-CODE
    service interval=1m notes='judge.request-success-rate: threshold gather=100, coalmine.dev/judge.request-duration: threshold gather=100 max-wait=6h'
    mv web.yaml old.yaml
    service interval=1m
    exits "$3" "$coalmine" diff old.yaml web.yaml --exit-code --runs 1000 ${1:+--rps "$1"} -o text
    equals "$(grep -o -m 1 '^✗\|^✓\|^?' "$out")" "$2"
}
test_diff_accepts_the_removal_of_gather_where_the_default_suffices() {
    removes_gather 100 '?' 0
    says 'no check is weaker'
    removes_gather 10 '?' 0
    removes_gather '' '?' 0
}
test_diff_marks_the_removal_of_gather_from_a_very_quiet_service() {
    removes_gather 0.1 ✗ 1
    says '5% of requests fail is no longer stopped'
}

run_cases
