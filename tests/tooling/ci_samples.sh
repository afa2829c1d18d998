#!/usr/bin/env bash
# CI's samples miss no changed file, and seven commits cover every suite.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
export GIT_CONFIG_GLOBAL=/dev/null

commit() { git add . && git -c user.name=test -c user.email=test@example.com commit -qm files; }
changed() { printf '%s\n' *.c | BASE=$1 "$root/scripts/only-changed" | xargs; }
sample() (cd "$root" && BASE=HEAD SAMPLE_OFFSET=$1 tests/memory/sample-suites)

test_new_edited_and_moved_files_count_as_changed() {
    git init -q
    for name in same committed edited old; do echo $name >$name.c; done
    commit
    equals "$(changed HEAD)" ''
    echo more >>committed.c
    git mv old.c moved.c
    commit
    echo more | tee new.c >>edited.c
    equals "$(changed HEAD~)" 'committed.c edited.c moved.c new.c'
    equals "$(changed 0123abc)" 'committed.c edited.c moved.c new.c same.c'
}
test_seven_offsets_sanitize_every_suite_and_always_the_parsers() {
    local offset suites=("$root"/tests/unit/*.c)
    for offset in {0..6}; do sample "$offset"; done >samples
    equals "$(grep -cw test_json samples)" 7
    equals "$(tr ' ' '\n' <samples | sort -u | wc -l)" ${#suites[@]}
}
test_the_next_round_sanitizes_a_suite_with_other_cases() {
    equals "$(sample 7)" "$(sample 1)"
}
run_cases
