#!/usr/bin/env bash
# What was written against an earlier release works with today's program. Add each release to `releases`.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
releases=(15ab749 59688ae 912de1c)
for release in "${releases[@]}"; do
    git -C "$root" cat-file -e "$release^{commit}" 2>/dev/null || skip "this checkout lacks the history"
done

test_old_scenarios_pass_unless_they_expected_a_wrong_result() {
    local release
    for release in "${releases[@]}"; do
        mkdir "$release"
        git -C "$root" archive "$release:scenarios" | tar -x -C "$release"
        (cd "$release" && "$coalmine" test . >"$out" 2>"$err") || true
        says ', 0 unreadable'
        sed -n 's|^FAILED \(\./\)\{0,1\}||p' "$out" | sort >failed
        sed -nE "/^[0-9a-f, ]*$release/s/^[0-9a-f, ]+ ([^ ]+): .+/\1/p" "$root/tests/golden/promise.exceptions" | sort >excepted
        diff excepted failed || fail "at $release, these fail (>), or pass although promise.exceptions lists them (<)"
    done
}

# The texts in the tables of a C file, one a line.
texts() {
    perl -0777 -ne 's/"\s+"//g; while (/(?:_texts|wordings)\[\w*\] = \{(.*?)^\};/msg) { my $table = $1; print "$1\n" while $table =~ /"(.+)"/g }' | sort -u
}

test_an_event_only_grows_at_its_end_and_keeps_its_old_text() {
    local release text
    texts <"$root/engine/render.c" >today
    texts <"$root/tools/scenario/wordings.c" >earlier
    [ "$(wc -l <today)" -gt 100 ] || fail 'the tables of engine/render.c were not found'
    for release in "${releases[@]}"; do
        git -C "$root" show "$release:engine/render.c" | texts | comm -23 - today >changed
        while read -r text; do
            grep -qxF -- "$text" earlier || fail "tools/scenario/wordings.c lacks: $text"
            # This one Event was reworded before the rule was tested.
            [[ $text == *'still see the version that failed' ]] || cut -c "1-${#text}" today | grep -qxF -- "$text" ||
                fail "no text of today begins with: $text"
        done <changed
    done
}

repair() { # repair EXPECTATION: a release with the Event that was reworded
    sed '/^expect:/,$d' "$root/scenarios/zero-downtime/repair-after-errors.yaml"
    echo "$1"
}
old='Wait before the first step of podinfo.test: its metrics still see the version that failed'

test_an_earlier_wording_is_expected_counted_and_forbidden() {
    repair "expect: {events: [{text: '$old', count: 8}]}" >counted.yaml # at each tick from 3m to 6m30s
    exits 0 "$coalmine" test counted.yaml
    repair "expect: {never: {event: '$old'}}" >never.yaml
    exits 1 "$coalmine" test never.yaml
    repair "expect: {events: [/still see the version that was slow/]}" >other.yaml
    exits 1 "$coalmine" test other.yaml
}

test_a_golden_trace_may_have_an_earlier_wording() {
    repair 'trace: true' >repair.yaml
    exits 0 "$coalmine" test --update repair.yaml
    sed -i "s/The first step of .*/$old/" repair.trace
    grep -qF "$old" repair.trace
    exits 0 "$coalmine" test repair.yaml
    sed -i 's/that failed$/that was slow/' repair.trace
    exits 1 "$coalmine" test repair.yaml
}

run_cases
