#!/usr/bin/env bash
# The nightly swarm excuses a failing life only if the last release breaks the same invariants.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
compare=$root/scripts/swarm-compare

# Write FOLDER/coalmine, a mock of a build with bugs. Each run of seeds keeps a life, whose replay prints the lines.
mock() { # FOLDER EXIT LINE...
    mkdir -p "$1"
    printf '%s\n' "${@:3}" >"$1/report"
    cat >"$1/coalmine" <<END
#!/bin/sh
if [ "\$2" != --seeds ]; then
    sed "s|FILE|\$2|" "$PWD/$1/report"
elif [ "\$5" = "\${CRASHING_SEED-}" ]; then
    exit 4
elif [ $2 = 1 ]; then
    touch "\$9/story-\$5.yaml"
fi
exit $2
END
    chmod +x "$1/coalmine"
    export BUILD=$PWD/new LAST_RELEASE=$PWD/old/coalmine
}
title='FAILED FILE: a title: with a colon'
ends='  FILE: every release starts and ends: podinfo: none has started'
sum='  FILE: weights sum to 100: podinfo: they sum to 90'

test_the_report_of_the_real_binary_is_understood() {
    printf '%s\n' 'life: v1' 'title: nobody deploys' 'until: 60s' 'expect: {phase: Failed}' 'timeline: []' >'a life.yaml'
    LAST_RELEASE=$coalmine exits 0 "$compare" 'a life.yaml'
    says 'old a life.yaml: the last release also breaks: line 4: expected phase Failed'
    LAST_RELEASE=true exits 1 "$compare" 'a life.yaml'
    says 'NEW a life.yaml: only this build breaks: line 4'
}
test_a_life_that_passes_its_replay_is_not_excused() {
    LAST_RELEASE=$coalmine exits 1 "$compare" "$root/tests/swarm/capacity/peak.yaml"
    says 'names no broken invariant'
}
test_an_old_fault_is_excused_listed_and_kept() {
    mock new 1 "$title" "$sum"
    mock old 1 "$title" "$ends" "${sum/90/80}"
    exits 0 "$root/scripts/swarm-seeds" 7 1
    says 'story-7.yaml: the last release also breaks: weights sum to 100'
    ls new/failing-lives/7/story-7.yaml
}
test_an_old_fault_hides_no_new_one() {
    mock new 1 "$title" "$ends" "$sum"
    mock old 1 "$title" "$ends"
    exits 1 "$root/scripts/swarm-seeds" 7 1
    says 'only this build breaks: weights sum to 100'
}
test_an_old_fault_hides_no_crash() {
    mock new 1 "$title" "$sum"
    mock old 1 "$title" "$sum"
    CRASHING_SEED=7 exits 4 "$root/scripts/swarm-seeds" 7 1
}
test_a_plan_is_compared_by_its_invariant() {
    mock new 1 "FAILED${sum# }"
    mock old 1 "FAILED${sum# }"
    exits 0 "$compare" plan.yaml
    mock old 1 "FAILED${ends# }"
    exits 1 "$compare" plan.yaml
}
test_a_life_that_the_last_release_cannot_read_is_new() {
    mock new 1 "$title" "$sum"
    mock old 3
    exits 1 "$compare" life.yaml
}
test_the_lives_of_an_earlier_run_do_not_count() {
    mock new 1 "$title" "$sum"
    mock old 0
    exits 1 "$root/scripts/swarm-seeds" 7 1
    mock new 0
    exits 0 "$root/scripts/swarm-seeds" 7 1
}
test_without_the_history_nothing_is_excused() {
    GIT_DIR=$PWD/none LAST_RELEASE='' exits 4 "$compare" life.yaml
    grep -E "release [0-9.]+, commit '[0-9a-f]{7,}'; fetch the history" "$err"
}
run_cases
