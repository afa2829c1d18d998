#!/usr/bin/env bash
# After a failed allocation, a command exits 4 and leaves no half-written file.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
! grep -qa __asan_init "$coalmine" || skip 'AddressSanitizer has an allocator of its own'
getconf GNU_LIBC_VERSION >/dev/null 2>&1 || skip 'this test needs glibc'
${CC:-cc} -shared -fPIC -o "$work/failing.so" "$root/tests/memory/failing_allocator.c" || exit 1

failing() { # NUMBER ARGUMENT...
    FAIL_AT=$1 LD_PRELOAD=$work/failing.so "$coalmine" "${@:2}"
}
# Fail 30 allocations from all over the command, one in each run. The function CHECK follows each run.
fail_in_turn() { # CHECK ARGUMENT...
    local count number
    exits 0 failing 0 "${@:2}"
    count=$(cat allocations)
    [ "$count" -gt 30 ] || fail "only $count allocations"
    "$1"
    for number in $(seq "$count" "-$((count / 30))" 1); do
        exits 4 failing "$number" "${@:2}"
        says 'coalmine: out of memory'
        "$1"
    done
}

test_render_omits_no_object() {
    fail_in_turn true render "$root/docs/whatif/istio.yaml"
}
test_test_gives_no_partial_verdict() {
    fail_in_turn true test "$root/docs/checks/base.yaml" -o json
}
test_init_writes_no_partial_canary() {
    fail_in_turn true init "$root/docs/guides/shop/app.yaml"
}

database_is_whole_or_absent() {
    [ ! -e files/runs.db ] || equals "$(sqlite3 files/runs.db 'SELECT count(*) FROM rollouts')" 2
    rm -f files/runs.db
    equals "$(ls files)" ''
}
test_a_new_database_is_whole_or_absent() {
    mkdir files
    fail_in_turn database_is_whole_or_absent simulate "$root"/scenarios/demo/{good,bad}.yaml --db files/runs.db
}

# A journal may stay beside it, as after a crash.
database_is_readable() {
    equals "$(sqlite3 -readonly runs.db 'SELECT count(*) FROM rollouts')" 1
}
test_an_existing_database_stays_readable() {
    exits 0 "$coalmine" simulate "$root"/scenarios/demo/good.yaml --db runs.db
    fail_in_turn database_is_readable simulate "$root"/scenarios/demo/good.yaml --db runs.db
}

trace_is_whole_or_absent() {
    [ ! -e files/good.trace ] || cmp files/good.trace whole
    rm -f files/good.trace
    equals "$(ls files)" good.yaml
}
test_a_golden_trace_is_whole_or_absent() {
    mkdir files
    printf 'canary: {from: ../canary.yaml}\ntrace: true\nexpect: {phase: Succeeded}\n' >files/good.yaml
    cp "$root/docs/checks/base.yaml" canary.yaml
    exits 0 "$coalmine" test --update files/good.yaml
    mv files/good.trace whole
    fail_in_turn trace_is_whole_or_absent test --update files/good.yaml
}
run_cases
