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
# Fail 30 allocations, or RUNS, from all over the command, one in each run. The function CHECK follows each run.
fail_in_turn() { # CHECK ARGUMENT...
    local count number
    exits 0 failing 0 "${@:2}"
    count=$(cat allocations)
    [ "$count" -gt 30 ] || fail "only $count allocations"
    "$1"
    for number in $(seq "$count" "-$((count / ${RUNS:-30}))" 1); do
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
test_check_does_not_blame_the_file_when_libyaml_fails() {
    RUNS=5 FAIL_IN=libyaml fail_in_turn true check "$root/docs/checks/base.yaml"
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

database_is_complete() {
    equals "$(echo runs.db*)" runs.db
    equals "$(sqlite3 -readonly runs.db 'SELECT count(*) FROM rollouts')" 1
}
test_an_existing_database_stays_complete() {
    local simulate=(simulate "$root"/scenarios/demo/good.yaml --db runs.db)
    exits 0 "$coalmine" "${simulate[@]}"
    fail_in_turn database_is_complete "${simulate[@]}"
    RUNS=5 FAIL_IN=libsqlite3 fail_in_turn database_is_complete "${simulate[@]}"
}
test_a_transaction_that_has_reached_the_disk_is_rolled_back() {
    local simulate=(simulate "$root"/scenarios/demo/good.yaml --db runs.db)
    exits 0 "$coalmine" "${simulate[@]}"
    sqlite3 runs.db 'PRAGMA default_cache_size = 5'
    RUNS=10 fail_in_turn database_is_complete "${simulate[@]}"
}

sweep_is_whole_or_absent() {
    [ ! -e sweep.db ] || equals "$(sqlite3 sweep.db 'SELECT count(*) FROM sweeps')" 1
    rm -f sweep.db
    [ ! -e sweep.db-journal ]
}
test_a_new_sweep_leaves_no_empty_database() {
    "$coalmine" sweep "$root/docs/whatif/gloo.yaml" --runs 2 --rps 5 -o json >sweep.json
    RUNS=10 fail_in_turn sweep_is_whole_or_absent sweep --merge sweep.json --db sweep.db
}
test_a_waiting_writer_notices_that_the_new_database_is_removed() {
    local waiter code=0
    "$coalmine" sweep "$root/docs/whatif/gloo.yaml" --runs 2 --rps 5 -o json >sweep.json
    exec 3> >(sqlite3 sweep.db)
    echo 'BEGIN IMMEDIATE;' >&3
    until [ -e sweep.db-journal ]; do sleep 0.05; done
    "$coalmine" sweep --merge sweep.json --db sweep.db 3>&- &
    waiter=$!
    until [ ! -e /proc/$waiter ] || readlink /proc/$waiter/fd/* | grep -q 'sweep.db$'; do sleep 0.05; done
    rm sweep.db sweep.db-journal
    touch sweep.db # as a third writer would
    exec 3>&-
    wait $waiter || code=$?
    equals $code 0
    equals "$(sqlite3 sweep.db 'SELECT count(*) FROM sweeps')" 1 # and not in the removed file
}

unpack() { # NAME FILE
    gzip -dc "$root/tests/golden/stored/$1.db.gz" >"$2"
}
tmp_is_empty() {
    equals "$(ls tmp)" ''
}
test_report_leaves_no_temporary_folder() {
    mkdir bin tmp
    printf '#!/bin/sh\necho "<svg></svg>" >picture.svg\n' >bin/gnuplot
    chmod +x bin/gnuplot
    unpack run-1 run.db
    PATH=$PWD/bin:$PATH TMPDIR=$PWD/tmp RUNS=10 fail_in_turn tmp_is_empty report run.db -o run.svg
}
test_why_gives_no_partial_answer_when_sqlite_fails() {
    unpack flight-0.15.1 flight.db
    RUNS=10 FAIL_IN=libsqlite3 fail_in_turn true why flight.db
}
copy_is_whole_or_absent() {
    [ ! -e files/copy.db ] || equals "$(sqlite3 files/copy.db 'SELECT count(*) > 0 FROM ticks')" 1
    rm -f files/copy.db
    equals "$(ls files)" ''
}
test_a_copy_of_a_flight_record_is_whole_or_absent() {
    mkdir files
    unpack flight-0.15.1 flight.db
    RUNS=5 FAIL_IN=libsqlite3 fail_in_turn copy_is_whole_or_absent replay flight.db --copy-to files/copy.db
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
