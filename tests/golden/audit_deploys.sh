#!/usr/bin/env bash
# `audit --incident` finds each of four deploys that closely followed each other on a real node.
# The cluster promoted a good version and one with a cold cache. It then rolled back a slow one and one with errors.
# 0.12.1 fetched the histories, so that of copy mode does not tell the target's ReplicaSets apart.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

# --incident takes no time in the future. The recording is moved a year back, so that the clock does not matter.
unpack() { # MODE
    cp "$root/tests/golden/stored/deploys-$1-0.12.1.yaml" app.yaml
    gzip -dc "$root/tests/golden/stored/deploys-$1-0.12.1.db.gz" >history.db
    sqlite3 history.db "UPDATE histories SET start_ms = start_ms - 365 * 86400000, canary = replace(canary, '2026-', '2025-');
        UPDATE history_notes SET canary = replace(canary, '2026-', '2025-')"
}
answers() { # TIME EXIT CONDITION
    exits "$2" "$coalmine" audit app.yaml -n shop --history history.db --runs 200 --incident "2025-12-31 $1" -o json
    jq -e ".canaries[0] | $3" "$out" >/dev/null || fail "$1: not $3 in: $(cat "$out")"
}

test_in_place_each_replica_set_is_found() {
    unpack in-place
    answers 20:28:59 3 '.whyNotCode == "littleData"'
    answers 20:32:03 3 '.whyNotCode == "littleData"'
    answers 20:36:31 0 '.incident.replicaSet == "web-7fc95f4bdd"'
    for time in 20:42:32 20:43 20:45; do
        answers $time 0 '.incident | .replicaSet == "web-67f98889d9" and .during.errors > 0.03'
    done
}

test_in_copy_mode_a_short_pause_tells_releases_apart() {
    unpack copy
    answers 20:30:51 3 '.whyNotCode == "littleData"'
    answers 20:37:45 1 '.promotion.p > 0.95'
    answers 20:46:45 0 '.incident.during | .errors == 0 and (.latencyMs - 250 | fabs) < 10'
    # Its errors come in bursts, and a last check between two of them passes.
    answers 20:54:46 1 '.rollback.p > 0.9 and (.incident.during | .errors > 0.06 and .latencyMs < 100)'
}

test_a_month_of_0_20_0_opens_whole() {
    cp "$root/tests/golden/stored/month-0.20.0.yaml" canary.yaml
    gzip -dc "$root/tests/golden/stored/month-0.20.0.db.gz" >month.db
    exits 0 "$coalmine" report month.db --html -o audit.html
    grep -q 'You reverted 1 of the newest 30 deploys' audit.html
    equals "$(grep -c 'data-label="ReplicaSet"' audit.html)" 359
    exits 0 "$coalmine" report month.db --sweep 1 --html -o sweep.html
    grep -q 'Sweep of failing ' sweep.html
    grep -q 'threshold 3, interval 2m (current)' sweep.html
    exits 0 "$coalmine" sweep canary.yaml --history month.db --errors 0 --runs 2000 --db month.db
    says 'it rolls back 0 of 2'
    equals "$(sqlite3 month.db 'SELECT namespace, canary FROM sweeps' | xargs)" '|failing shop|failing'
    exits 0 "$coalmine" audit canary.yaml --history month.db --runs 100
    says 'You reverted 2 of 359 deploys; this policy stops 1 of them, and 1 other.'
    equals "$(grep -c 'the history lacks its series; --refresh adds them' "$out")" 2
}

run_cases
