#!/usr/bin/env bash
# `diff` applies `exclude` to all its arguments, and gives a ✗ if a new one hides a valid Canary.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/cart.sh
. "$root/tests/support/cart.sh"

# Write two equal checkouts, and go into the new one.
checkouts() {
    mkdir -p old/deploy/legacy
    cart >old/deploy/cart.yaml
    cart s/cart/till/ >old/deploy/legacy/till.yaml
    echo 'exclude: [vendor/**]' >old/.coalmine.yaml
    cp -R old new
    cd new
}
hide() { echo "exclude: [vendor/**, $1]" >.coalmine.yaml; }
compare() { exits "$1" "$coalmine" diff --exit-code ../old/deploy deploy "${@:2}"; }

test_every_spelling_of_the_paths_finds_the_hidden_canary() {
    local glob
    checkouts
    for glob in deploy/legacy 'deploy/legacy/**' till.yaml; do
        hide "$glob"
        compare 1
        says '✗ **Worse:** a new exclude'
        says deploy/legacy/till.yaml
        does_not_say unchanged
    done
    exits 1 "$coalmine" diff --exit-code ../old/deploy/ ./deploy
    exits 1 "$coalmine" diff --exit-code "$PWD/../old" .
    compare 1 -o json
    equals "$(jq -c .newlyExcluded "$out")" '["deploy/legacy/till.yaml"]'
}
test_it_may_hide_every_canary() {
    checkouts
    hide 'deploy/**'
    compare 1
    says 'deploy/cart.yaml, deploy/legacy/till.yaml'
}
test_it_cannot_hide_that_a_canary_is_removed_or_broken() {
    checkouts
    hide deploy/legacy
    sed -i 's/threshold: 2/threshold: many/' deploy/legacy/till.yaml
    compare 1
    rm -r deploy/legacy
    compare 1
}
test_an_old_exclude_passes() {
    checkouts
    echo 'exclude: [deploy/legacy]' >../old/.coalmine.yaml
    hide till.yaml
    compare 0
    says unchanged
}
test_an_invalid_canary_and_a_fixture_may_be_hidden() {
    checkouts
    sed -i 's/threshold: 2/threshold: THRESHOLD/' {../old,.}/deploy/legacy/till.yaml
    mkdir deploy/tests
    cart s/cart/shelf/ >deploy/tests/shelf.yaml
    hide 'deploy/legacy, deploy/tests'
    compare 0
}
test_only_a_checkout_shows_that_nothing_was_excluded() {
    checkouts
    rm ../old/.coalmine.yaml
    hide deploy/legacy
    compare 0
    touch ../old/.git
    compare 1
}
test_a_further_argument_obeys_exclude() {
    checkouts
    mkdir -p tests/e2e
    cart >tests/e2e/assert.yaml
    compare 2 tests
    says 'under exclude in .coalmine.yaml'
    printf 'canary: ../deploy/cart.yaml\nexpect: {phase: Succeeded}\n' >tests/healthy.yaml
    hide tests/e2e
    sed -i 's/min: 99/min: 99.5/' deploy/cart.yaml
    compare 0 tests
}
test_exclude_hides_no_scenario_from_diff_or_test() {
    local words
    checkouts
    mkdir tests
    printf 'canary: ../deploy/cart.yaml\nmetrics: {request-success-rate: [97, 97, 100]}\nexpect: {phase: Failed}\n' >tests/dip.yaml
    hide 'tests/**'
    sed -i 's/threshold: 2/threshold: 3/' deploy/cart.yaml
    exits 1 "$coalmine" test deploy tests
    says 'FAILED tests/dip.yaml'
    for words in tests --scenarios=tests --scenarios=tests/dip.yaml; do
        compare 1 "$words"
        says 'ends differently'
    done
}

run_cases
