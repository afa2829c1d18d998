#!/usr/bin/env bash
# The commands in a terminal of 80 columns.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
script -qec true /dev/null </dev/null >/dev/null 2>&1 || skip 'there is no terminal: it needs script of util-linux'
good=$root/scenarios/demo/good.yaml

in_terminal() { # ARGUMENT...: what coalmine writes to the terminal goes to the file raw, and what stays visible to screen
    TERM=xterm SHELL=/bin/sh script -qec "stty cols 80; $(printf '%q ' "$coalmine" "$@")" /dev/null </dev/null >raw || true
    sed -E 's/\r$//; s/.*\r\x1b\[K//; s/\x1b\[[0-9;]*m//g' raw >screen
}
words() { tr -s ' \n' '\n' | grep -vxE '\\|#|' | sort; }
# No line is wider than the terminal, and it has the same words as a pipe.
fits() { # ARGUMENT...
    in_terminal "$@"
    [ -s screen ] || fail "coalmine $* prints nothing"
    ! LC_ALL=C.UTF-8 grep -E '^.{81}' screen | grep -E '[^ ] +[^ ]' || fail "coalmine $*: these lines are too wide"
    "$coalmine" "$@" >piped 2>&1 || true
    diff <(words <piped) <(words <screen)
}

test_simulations_fit() {
    cp "$good" "$root/scenarios/demo/bad.yaml" .
    fits simulate bad.yaml
    fits explain good.yaml
    fits sweep good.yaml --runs 20
    fits mutate good.yaml --runs 20
    fits prove good.yaml
}

test_the_first_steps_fit() {
    cp "$root/docs/guides/shop/app.yaml" .
    "$coalmine" init app.yaml >canary.yaml 2>/dev/null
    fits test .
    fits simulate . --errors 5%
    fits check no-such-file-with-a-name-that-is-long-enough-to-break-the-line.yaml
}

test_results_have_colours_and_each_note_comes_once() {
    cp "$root/docs/whatif/deploy/shop.yaml" .
    for errors in 0 1 2; do
        echo "{canary: shop.yaml, model: {requests: 100, versions: {v2: {errors: 0.$errors}}}, expect: {phase: Failed}}" >s$errors.yaml
    done
    NO_COLOR='' fits test .
    grep -F $'\e[32mok\e[0m' raw
    grep -F $'\e[1;31mFAILED\e[0m' raw
    equals "$(grep -c 'series and labels exist.*(also for 2 more below)' piped) $(grep -c 'series and labels exist' piped)" '1 1'
    NO_COLOR=1 in_terminal test .
    ! grep -E $'\e\\[[0-9;]*m' raw piped || fail 'these lines have colours'
}

test_advice_is_wrapped_but_the_canary_is_not() {
    in_terminal init "$root/docs/guides/shop/app.yaml"
    "$coalmine" init "$root/docs/guides/shop/app.yaml" >canary.yaml 2>/dev/null
    head -n "$(wc -l <canary.yaml)" screen | diff - canary.yaml
    ! tail -n "+$(($(wc -l <canary.yaml) + 1))" screen | LC_ALL=C.UTF-8 grep -E '^.{81}' || fail 'these lines are too wide'
}

test_json_is_not_wrapped() {
    in_terminal explain "$good" --output json
    "$coalmine" explain "$good" --output json | diff - screen
}

test_the_first_line_of_a_timeline_is_not_a_row() {
    sed 's/^title: .*/title: a release whose name is so long that it cannot stand in a single line of the terminal/' "$good" >long.yaml
    in_terminal simulate long.yaml
    equals "$(sed -n 2p screen)" '  terminal'
}

test_a_pipe_gets_no_progress() {
    exits 0 "$coalmine" sweep "$good" --runs 20
    does_not_say 'simulating'
}

test_a_long_sweep_counts_its_releases() {
    TERM=xterm SHELL=/bin/sh script -qfec "exec $(printf '%q ' "$coalmine" sweep "$good" --runs 5000000 --rps 5 --errors 5%)" raw </dev/null >/dev/null 2>&1 &
    for _ in $(seq 600); do
        ! grep -qsE 'simulating release [0-9]+ of 5000000' raw || break
        sleep 0.1
    done
    kill $! 2>/dev/null || true
    grep -qE 'simulating release [0-9]+ of 5000000' raw
}

run_cases
