#!/usr/bin/env bash
# A simulated webhook times out as the operator's does, and every report counts its failures.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

scenario() { # FIELDS ANSWER: the webhook is first called at 1m
    cat >s.yaml <<END
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 50
    stepWeight: 25
    webhooks: [{name: tests, url: "http://tester/", $1}]
hooks: {tests: $2}
END
}
query() { # SQL: about a run of the scenario
    exits 0 "$coalmine" simulate s.yaml --db run.db
    sqlite3 run.db "$1"
}
first_call() { # FIELDS ANSWER: whether it passed, and its milliseconds
    scenario "type: pre-rollout, $1" "$2"
    query "SELECT outcome = 'ok', took_ms FROM hooks WHERE call = 1"
}

test_an_answer_after_the_timeout_fails() {
    equals "$(first_call 'timeout: 30s' '{takes: 40s}')" '0|30000'
    says 'Failed at 2m30s'
    says 'giving up after 1 attempt(s): Post "http://tester/": context deadline exceeded'
    equals "$(first_call '' '{takes: 11s}')" '0|10000'
    equals "$(first_call '' '{status: 403, takes: 11s}')" '0|10000'
    says 'did not answer after 10s'
}

test_a_timeout_takes_the_time_of_all_attempts_and_pauses() {
    equals "$(first_call 'timeout: 5s, retries: 2' '{takes: 6s}')" "0|$((5000 + 1000 + 5000 + 2000 + 5000))"
    says 'giving up after 3 attempt(s)'
    equals "$(first_call 'timeout: 5s, retries: 2' '[timeout, 200]')" '0|18000'
    says 'Succeeded at'
}

test_other_answers_keep_their_times() {
    equals "$(first_call 'timeout: 30s' '{takes: 30s}')" '1|30000'
    equals "$(first_call 'retries: 2' '{status: 500, takes: 4s}')" '0|4000'
    equals "$(first_call 'timeout: 0s' '{takes: 5m}')" '1|300000'
}

test_without_a_timeout_a_silent_webhook_blocks_the_release() {
    scenario 'type: pre-rollout, timeout: 0s' timeout
    echo 'expect: {phase: Progressing, never: {canaryWeight: {above: 0}}}' >>s.yaml
    exits 0 "$coalmine" test s.yaml
}

test_a_failed_webhook_is_a_failed_check() {
    scenario 'type: pre-rollout' 500
    equals "$(query 'SELECT checks, failed_checks, detected_s, reacted_s FROM summary')" '0|2|60.0|60.0'
    says '2 checks, 2 failed'
    scenario 'type: rollout' '[200, 500]'
    equals "$(query 'SELECT at_s, metric, hook, weight, verdict FROM failed_checks')" $'180.0||tests|50|fail\n240.0||tests|50|fail'
    says '3 checks, 2 failed'
    exits 0 "$coalmine" report run.db --html -o run.html
    grep -q '<h2>Failed checks' run.html
    grep -q 'Webhook tests (rollout) failed 2 of 3 calls' run.html
    equals "$(grep -o '>webhook tests<' run.html | wc -l)" 2
}

test_a_closed_gate_is_no_failed_check() {
    scenario 'type: confirm-promotion' '[403, timeout, 200]'
    equals "$(query 'SELECT result, failed_checks, detected_s FROM summary')" 'succeeded|0|'
    says ', 0 failed'
}

test_a_crash_is_a_failed_check() {
    scenario 'type: rollout' 200
    echo 'timeline: [{at: 0s, deploy: v2}, {at: 90s, pods: {canary: restarted}}]' >>s.yaml
    equals "$(query 'SELECT failed_checks FROM summary')" 1
    says ', 1 failed'
}

test_a_closed_gate_says_no_and_is_drawn_as_a_square() {
    scenario 'type: confirm-promotion' '[closed, closed, open]'
    exits 0 "$coalmine" simulate s.yaml --db run.db
    exits 0 "$coalmine" report run.db --html -o run.html
    grep -q 'Webhook tests (confirm-promotion) said no in 2 of' run.html
    command -v gnuplot >/dev/null || return 0
    exits 0 "$coalmine" report run.db -o run.svg
    equals "$(grep -c "href='#gpPt4'" run.svg)" 3 # gnuplot's filled squares: two calls, and the legend
}

run_cases
