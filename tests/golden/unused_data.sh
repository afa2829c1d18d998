#!/usr/bin/env bash
# A command says when it ignores a scenario's data, or is given a file for another command.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/replayed_export.sh
. "$root/tests/support/replayed_export.sh"

test_commands_with_their_own_traffic_say_so_once() {
    scenario 'request-success-rate: 90'
    cp s.yaml t.yaml
    local verb
    for verb in sweep mutate audit; do
        local code=0
        "$coalmine" $verb c.yaml --rps 20 --runs 100 >plain 2>notes || code=$?
        exits 1 grep scenario notes
        exits $code "$coalmine" $verb . --rps 20 --runs 100
        equals "$(grep -c "s.yaml is ignored; 'coalmine simulate --set'" "$err")" 1
        does_not_say t.yaml
        diff plain "$out"
    done
}
test_a_scenario_without_data_gets_no_note() {
    canary
    printf 'canary: c.yaml\nexpect: {phase: Succeeded}\n' >s.yaml
    exits 0 "$coalmine" sweep s.yaml --runs 10
    does_not_say ignored
}
test_diff_says_so_only_for_a_side() {
    scenario 'request-success-rate: 90'
    exits 0 "$coalmine" diff c.yaml s.yaml --runs 100
    says 's.yaml is ignored'
    exits 0 "$coalmine" diff c.yaml c.yaml s.yaml --runs 100
    does_not_say ignored
    exits 0 "$coalmine" diff . . --runs 100
    does_not_say ignored
}
test_an_ignored_profile_is_named() {
    scenario 'request-success-rate: 90' 'profile: flagger-1.44'
    sed -i 's/threshold: 5/threshold: 1/; s/stepWeight: 10/stepWeight: 50/' c.yaml
    local verb
    for verb in explain prove; do
        exits 0 "$coalmine" $verb s.yaml
        says 's.yaml is ignored; to use it, pass --profile flagger-1.44'
    done
    exits 0 "$coalmine" explain s.yaml --profile flagger-1.44
    does_not_say ignored
}
test_tune_names_the_scenarios_that_it_ignores() {
    scenario 'request-success-rate: [90, 90, 90, 100]' 'expect: {phase: Failed}'
    sed s/Failed/Succeeded/ s.yaml >passes.yaml
    sed /expect/d s.yaml >idle.yaml
    exits 0 "$coalmine" tune c.yaml s.yaml passes.yaml idle.yaml --rps 100 --runs 500
    grep -x '# This advice ignores these scenarios: s.yaml (fails today), idle.yaml (expects nothing)' "$out"
    exits 0 "$coalmine" tune c.yaml s.yaml --rps 100 --runs 500 -o json
    jq -e .changesNothing "$out"
    says 's.yaml (fails today)'
}

hints() { # CODE TEXT ARGUMENT...
    exits "$1" "$coalmine" "${@:3}"
    says "hint: $2"
    equals "$(cat "$out" "$err" | grep -ac hint:)" 1
}
test_a_file_for_another_command_gets_one_hint() {
    local verb
    panel p99 230
    scenario 'request-duration: {csv: panel.csv}'
    exits 0 "$coalmine" simulate s.yaml --db r.db
    gzip -dc "$root/tests/golden/stored/flight-1.db.gz" >flight.db
    for verb in simulate test sweep prove; do
        hints 3 "r.db is a database; 'coalmine report'" $verb r.db
        hints 3 'panel.csv is a CSV file' $verb panel.csv
    done
    hints 1 'r.db is a database' check r.db
    hints 3 'flight.db is a flight record' diff c.yaml c.yaml flight.db
    hints 3 'panel.csv is a CSV file' replay panel.csv
    hints 3 "s.yaml is a scenario; 'coalmine simulate'" replay s.yaml
    hints 3 's.yaml is a scenario' report s.yaml -o r.html
    exits 3 "$coalmine" report r.db --run 7 -o r.html
    does_not_say 'is a database'
}

run_cases
