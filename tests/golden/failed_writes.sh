#!/usr/bin/env bash
# A failed write names its file and its cause, and leaves no empty or temporary file for good.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
canary=$root/docs/whatif/shop scenario=$root/scenarios/demo/bad.yaml

limited() { # KIB COMMAND...: no file may grow beyond that size, except what it prints
    { (trap '' XFSZ && ulimit -f "$1" && exec "${@:2}" 2>&1 >/dev/null) | cat >&2; } && return "${PIPESTATUS[0]}"
}
files() { find . -type f | sort | xargs; }
fails_cleanly() { # COMMAND...: it writes the file new
    local kib
    for kib in 0 16; do
        exits 4 limited "$kib" "$coalmine" "$@" new
        grep -qE ': new: .*(File too large|disk I/O error)' "$err" || fail "no file and cause: $(cat "$err")"
        equals "$(files)" ''
    done
}

test_a_new_database_of_runs_is_named_and_removed() { fails_cleanly simulate "$scenario" --db; }
test_a_new_database_of_sweeps_is_named_and_removed() { fails_cleanly sweep "$root/bench/typical.yaml" --runs 100 --rps 50 --db; }
test_a_new_history_is_named_and_removed() { fails_cleanly audit "$canary" --generate --history; }
test_a_new_database_of_an_audit_is_named_and_removed() { fails_cleanly audit "$canary" --generate --db; }

test_a_missing_folder_is_named_as_the_cause() {
    exits 4 "$coalmine" simulate "$scenario" --db gone/run.db
    says 'gone/run.db: No such file or directory'
    exits 4 "$coalmine" sweep "$root/bench/typical.yaml" --runs 100 --rps 50 --db gone/sweep.db
    says 'gone/sweep.db: unable to open database file: No such file or directory'
}

test_a_database_that_cannot_grow_keeps_its_rows() {
    exits 0 "$coalmine" sweep "$root/bench/typical.yaml" --runs 100 --rps 50 --db old.db
    exits 4 limited 0 "$coalmine" sweep "$root/bench/typical.yaml" --runs 100 --rps 5 --db old.db
    equals "$(sqlite3 old.db 'SELECT count(*) FROM sweeps')" 1
}

test_a_full_standard_output_is_named_with_its_cause() {
    [ -w /dev/full ] || return 0
    # shellcheck disable=SC2016 # for the inner shell
    exits 4 bash -c '"$@" >/dev/full' - "$coalmine" init "$root/docs/guides/shop/app.yaml"
    says 'standard output: No space left on device'
}

test_a_scenario_that_cannot_be_written_leaves_no_file() {
    gzip -dc "$root/tests/golden/stored/flight-0.18.1.db.gz" >"$work/flight.db"
    exits 4 limited 0 "$coalmine" scenario "$work/flight.db" default/web -o new.yaml
    says 'new.yaml: File too large'
    equals "$(files)" ''
}

test_the_next_write_removes_only_what_killed_commands_have_left() {
    # The signal of the size limit kills the command in the middle of its write.
    (ulimit -c 0 -f 16 && "$coalmine" simulate "$scenario" --db run.db >/dev/null) 2>/dev/null || true
    [[ $(files) == ./run.db.coalmine-*.tmp ]] || fail "expected a temporary file, got: $(files)"
    touch "running.coalmine-$$.tmp" notes.2147483646.tmp
    exits 0 "$coalmine" simulate "$scenario" --db other.db
    equals "$(files)" "./notes.2147483646.tmp ./other.db ./running.coalmine-$$.tmp"
}

test_a_temporary_file_in_use_stays_although_its_process_is_unknown() {
    # A command in another container has a process id that means nothing here.
    local busy=run.db.coalmine-2147483646.tmp
    exits 0 sqlite3 "$busy" 'BEGIN EXCLUSIVE' ".shell '$coalmine' simulate '$scenario' --db other.db"
    equals "$(files)" "./other.db ./$busy"
    exits 0 "$coalmine" simulate "$scenario" --db third.db
    equals "$(files)" './other.db ./third.db'
}

test_a_temporary_file_in_use_stays_although_it_has_our_process_id() {
    cat >"$work/same-id" <<'END'
until [ -e "$1/locked" ]; do sleep 0.05; done
shift
exec "$@"
END
    local writer code=0
    : >"$err"
    bash "$work/same-id" "$work" "$coalmine" simulate "$scenario" --db run.db >"$out" 2>"$err" &
    writer=$!
    sqlite3 "run.db.coalmine-$writer.tmp" 'BEGIN EXCLUSIVE' \
        ".shell touch '$work/locked'; until [ -s '$err' ] || [ -e run.db ]; do sleep 0.05; done"
    wait "$writer" || code=$?
    equals "$code $(files)" "4 ./run.db.coalmine-$writer.tmp"
}

run_cases
