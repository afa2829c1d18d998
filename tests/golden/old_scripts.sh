#!/usr/bin/env bash
# The baselines that earlier releases wrote, and the pipes that the manual of 0.16.1 printed, still work.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
examples=$root/docs/whatif

# An archive has a folder for each rule, with the example of its page, the arguments, and the output of `check -o json`.
still_hides_every_rule() { # VERSION NUMBER_OF_RULES
    local rule arguments
    tar -xzf "$root/tests/golden/stored/baselines-$1.tar.gz"
    for rule in CM*; do
        grep -q "\"$rule\"" "$rule/baseline.json"
        read -ra arguments <"$rule/arguments"
        (cd "$rule" && "$coalmine" check -o json --baseline baseline.json "${arguments[@]}") >>left.json 2>"$err" || true
    done
    equals "$(jq -s length left.json)" "$2"
    # Only a rule that is newer than the baselines may report something.
    equals "$(jq -c --args '.findings[] | select(.id | IN($ARGS.positional[]))' CM* <left.json)" ''
}
test_a_baseline_of_0_16_1_still_hides_the_findings_of_every_rule() { still_hides_every_rule 0.16.1 236; }
test_a_baseline_of_0_17_3_still_hides_the_findings_of_every_rule() { still_hides_every_rule 0.17.3 247; }
test_a_baseline_of_0_18_1_still_hides_the_findings_of_every_rule() { still_hides_every_rule 0.18.1 250; }
test_grep_finds_the_healthy_row_of_a_sweep() {
    exits 0 "$coalmine" sweep "$examples/istio.yaml" --rps 5 --errors 0.5% --runs 100
    equals "$(grep '%  promoted' "$out" | awk '{print $1, $2}')" '5 0.5%'
}
test_sed_cuts_a_diff_after_its_verdict() {
    local edit
    for edit in 's/threshold: 2/threshold: 20/' 's/min: 99/min: 90/'; do
        sed "$edit" "$examples/shop/checkout.yaml" >new.yaml
        exits 0 "$coalmine" diff "$examples/shop/checkout.yaml" new.yaml --rps 50 --runs 200
        sed '/^<details>/q' "$out" >shown
        grep '^✗' shown
        equals "$(tail -n 1 shown)" '<details><summary>Details</summary>'
    done
}
test_head_shows_the_broken_limit_of_a_proof() {
    exits 1 "$coalmine" prove "$examples/istio.yaml" --max-weight 20 --mishaps 0
    head -2 "$out" | grep '✗ .* more than 20%'
}
test_grep_finds_the_window_in_explain() {
    exits 0 "$coalmine" explain "$root/scenarios/whole-release/window-weekend.yaml"
    equals "$(grep -A1 window "$out" | sed 1d | cut -d, -f1)" 'it may start: Mon 09:00 to Mon 15:30'
}
run_cases
