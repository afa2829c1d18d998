#!/usr/bin/env bash
# Flight records of earlier versions show what was recorded, although today's rules may decide differently.
# stored/flight-0.20.0.db is from `coalmine operator --record` on `coalmine cluster`. It has a blue/green release of each of:
#   gathers   gather=100; promoted
#   starves   gather=1000000 max-wait=1m; rolled back for lack of requests
#   samples   min-samples=1000000; the same
#   fails     min-samples=20, with 5% errors
#   template  a MetricTemplate, with 5% errors
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

record() { gzip -dc "$root/tests/golden/stored/$1.db.gz" >flight.db; }
not_comparable='not comparable: a replay of the unchanged Canary does not end that way; Coalmine 0.19.0 recorded it'

test_every_stored_record_opens_and_explains_each_rollback() {
    local file rollbacks
    for file in "$root"/tests/golden/stored/flight-*.db.gz; do
        record "$(basename "$file" .db.gz)"
        rollbacks=$(sqlite3 flight.db "SELECT count(*) FROM ticks WHERE phase <> 'Failed' AND after ->> '$.stored.phase' = 'Failed'")
        exits 0 "$coalmine" why flight.db
        equals "$(grep -cE 'was rolled back|missed the deadline of its promotion' "$out")" "$rollbacks"
        does_not_say 'the record does not say why'
        "$coalmine" replay flight.db -o json >"$out" 2>"$err" || [ $? = 1 ] || fail "$file cannot be replayed"
        equals "$(jq 'select(has("ticks")).ticks' "$out")" "$(sqlite3 flight.db 'SELECT count(*) FROM ticks')"
    done
}

test_why_and_report_give_the_recorded_reason() {
    record flight-0.20.0
    exits 0 "$coalmine" why flight.db
    says 'default/gathers was promoted: no check failed'
    says 'default/starves was rolled back: no check was completed for too long: too few requests came'
    says 'default/samples was rolled back: no check was completed for too long: its metrics did not say enough'
    says 'default/fails was rolled back: request-success-rate was 95% where at least 99% is required, in 2 checks'
    says 'default/template was rolled back: success was 95 where at least 99 is required, in 2 checks'
    exits 0 "$coalmine" report flight.db --canary default/starves -o page.html
    grep -q 'too few requests came' page.html
}

test_why_quotes_the_query_that_was_sent() {
    record flight-0.20.0
    exits 0 "$coalmine" why flight.db default/fails
    says 'query ( sum( rate('
    does_not_say last_over_time
}

test_replay_names_the_version_that_decided_differently() {
    record flight-0.20.0
    exits 1 "$coalmine" replay flight.db --quiet
    says 'recorded by Coalmine 0.20.0'
    exits 1 "$coalmine" replay flight.db -o json
    equals "$(jq -r 'select(.same == false).recordedBy' "$out" | sort -u)" 0.20.0
}

# That release was rolled back after one minute without new requests. Today it would still wait.
test_a_release_that_is_not_reproduced_is_not_comparable() {
    record flight-gather-silent
    exits 0 "$coalmine" replay flight.db --set analysis.threshold=5 --fail-on any
    says '0 of 1 release would have ended differently; 1 not comparable'
    says "$not_comparable"
    exits 0 "$coalmine" replay flight.db --set analysis.threshold=5 -o json
    equals "$(jq -c 'select(has("releases")) | [.flipped, .notComparable, .releases[0].changed]' "$out")" '[0,1,"not comparable"]'
    exits 3 "$coalmine" replay flight.db --set analysis.treshold=5

    exits 0 "$coalmine" why flight.db test/podinfo
    says 'request-success-rate had no value'
    says 'This release is not comparable'
    does_not_say 'What would have changed it'
    exits 0 "$coalmine" why flight.db test/podinfo -o json
    equals "not comparable: $(jq -r .notComparable "$out")" "$not_comparable"

    sqlite3 flight.db 'SELECT canary FROM specs ORDER BY spec DESC LIMIT 1' >old.yaml
    jq '.spec.progressDeadlineSeconds = 500' old.yaml >new.yaml
    exits 0 "$coalmine" diff old.yaml new.yaml --record flight.db --runs 50 --exit-code
    says '0 of 1 recorded releases would have ended differently, 1 not comparable'
}

test_an_old_release_that_is_reproduced_is_still_compared() {
    record flight-0.20.0
    exits 1 "$coalmine" replay flight.db default/gathers --set 'analysis.metrics[0].thresholdRange.max=50' --fail-on flip
    says '1 of 1 release would have ended differently'
    does_not_say 'not comparable'
}

run_cases
