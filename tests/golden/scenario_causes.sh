#!/usr/bin/env bash
# `test` says why each scenario's release ended, and a scenario does not pass for a cause that it never states.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

scenario() { # MIN LINE...: checks come at 2m, 3m and so on. $steps, $hook, $judge and $expect replace their parts.
    cat >s.yaml <<END
canary:
  provider: istio
  annotations: {${judge:+coalmine.dev/judge.request-success-rate: $judge}}
  analysis:
    interval: 1m
    threshold: 3
    ${steps-stepWeights: [10, 25, 50]}
    metrics:
      - {name: request-success-rate, thresholdRange: {min: $1}}
      - {name: request-duration, thresholdRange: {max: 500}}
    webhooks: [${hook:+"{name: stop, type: $hook, url: 'http://hook.test/'}"}]
expect: {${expect-phase: Failed}}
END
    printf '%s\n' "${@:2}" >>s.yaml
}
rate() { # MIN SOURCE LINE...
    scenario "$1" "metrics: {request-success-rate: $2}" "${@:3}"
}
passes() { # SUMMARY
    exits 0 "$coalmine" test --require-expect s.yaml
    equals "$(head -n 1 "$out")" "ok     s.yaml: $1"
    does_not_say warning
}

test_a_passing_scenario_gets_a_line_with_the_cause_of_its_rollback() {
    rate 99 97
    passes 'rolled back because request-success-rate was 97.00% (min 99%)'
    rate 99 '100 97 97 97'
    passes 'rolled back because request-success-rate was 97.00% (min 99%) and then request-success-rate had no value'
    rate 99 '[97, 100]' 'timeline: [{at: 0s, deploy: v2}, {at: 3m, command: abort}]'
    passes 'rolled back because it was aborted'
    rate 99 100 'world: {revisions: {v2: {startup: never}}}'
    passes 'rolled back because the progress deadline passed'
    hook=rollout rate 99 100 'hooks: {stop: 500}'
    passes 'rolled back because webhook stop failed'
    exits 0 "$coalmine" test s.yaml -o json
    equals "$(jq -r '.cases[0].summary' "$out")" 'rolled back because webhook stop failed'
}

test_the_line_covers_every_release_and_run() {
    expect='phase: Succeeded' rate 99 '{versions: {v2: 97, v3: 100}}' 'timeline: [{at: 0s, deploy: v2}, {at: 20m, deploy: v3}]'
    passes 'rolled back because request-success-rate was 97.00% (min 99%); promoted'
    expect='rollouts: 1' rate 99 '{error: down}' 'until: 6m' 'runs: [{name: a}, {name: b}, {profile: flagger-1.44}]'
    passes 'still Progressing [flagger-1.44: rolled back because request-success-rate could not be read]'
}

is_doubted() { # WARNING
    exits 0 "$coalmine" simulate s.yaml
    says "$1"
    exits 1 "$coalmine" test s.yaml
    says 'warning: '
    says 'its result has a cause that it does not state'
    says "$1"
}
errors='versions: {v2: {errors: 3%}}'
breach='rolled back because request-success-rate was 97.00% (min 99%)'

test_values_that_are_missing_by_accident_do_not_pass() {
    local source
    for source in '100 97 97' '100 100 _ 97' '{versions: {v1: 97}}' '{during: [{to: 3m, is: 97}]}'; do
        rate 80 "$source"
        is_doubted 'State values for the whole release'
    done
    scenario 80 "model: {$errors}"
    is_doubted 'The model has no traffic'
    judge='threshold gather=100 max-wait=10m' scenario 80 "model: {$errors}"
    is_doubted 'The model has no traffic'
    steps='iterations: 5' scenario 80 "model: {requests: 50, $errors}"
    is_doubted 'The new version gets no requests'
    steps='iterations: 5' scenario 99 "model: {requests: 50, load: 10, $errors}"
    passes "$breach"
}

test_a_short_outage_without_traffic_does_not_pass() {
    local outage='outages: [{from: 2m, to: 4m}]'
    scenario 99 "model: {$outage}"
    is_doubted 'The model has no traffic; add `requests: 100` to it'
    expect='phase: Succeeded' scenario 99 "model: {requests: 100, $outage}"
    passes promoted
    scenario 99 'model: {outages: [{from: 0s, to: 1h}]}'
    passes 'rolled back because request-success-rate could not be read'
    scenario 99 'model: {}'
    passes 'rolled back because request-success-rate had no value'
}

test_stated_gaps_pass() {
    local text gap='rolled back because request-success-rate had no value'
    for text in none '[100, none]' '100 100 _x20 100' '100 stale' NaN .nan; do
        rate 99 "$text"
        passes "$gap"
    done
    for text in "requests: 0, $errors" "requests: 50, load: 0, $errors" 'requests: 50'; do
        steps='iterations: 5' scenario 99 "model: {$text}"
        passes "$gap"
    done
    for text in 'checks: {request-success-rate: {none: 3}}' 'events: [/no values found/]'; do
        expect=$text rate 99 '100 100'
        passes "$gap"
    done
}

test_a_rollback_webhook_needs_a_stated_answer() {
    local hook=rollback
    rate 80 97
    exits 1 "$coalmine" test s.yaml
    says 'its bound (min 80%) lets 97.00% pass'
    does_not_say ': open'
    rate 99 97
    passes "$breach"
    expect='phase: Failed, finished: {after: 2m}' rate 80 97 'hooks: {stop: {at: {3m: open}}}'
    passes 'rolled back because webhook stop asked for it'
    rate 80 97 'hooks: {stop: [closed, open]}'
    passes 'rolled back because webhook stop asked for it'
    expect='phase: Succeeded' scenario 80
    passes promoted
}

test_an_unknown_answer_of_a_webhook_points_to_statuses() {
    hook=rollout scenario 99 'hooks: {stop: fail}'
    exits 3 "$coalmine" test s.yaml
    says 'an HTTP status such as 200 or 500'
    hook=rollout scenario 99 'hooks: {stop: close}'
    exits 3 "$coalmine" test s.yaml
    says 'did you mean closed?'
}

test_fractions_do_not_pass_but_outages_do() {
    local source
    for source in 0.97 '1 1 0.97x20' '[100, 0.97]' '[0.99, 0]'; do
        rate 80 "$source"
        is_doubted 'write them in percent'
    done
    for source in 0.5% '[30, 0.5]' '[100, 0, 0.5]'; do
        rate 80 "$source"
        passes 'rolled back because request-success-rate was 0.50% (min 80%)'
    done
    rate 80 0
    passes 'rolled back because request-success-rate was 0.00% (min 80%)'
}

test_values_may_have_the_unit_of_their_metric() {
    local source
    for source in 97% '97 %' '100% 97%x20' '[100%, 97%]' '{versions: {v2: 97%}}' '99%-0.5%x9'; do
        rate 99 "$source"
        passes "$breach"
    done
    for source in 1.001s 1001ms '220ms 1001msx9' '[220 ms, 1001000µs]'; do
        scenario 99 "metrics: {request-duration: $source}"
        passes 'rolled back because request-duration was 1.001s (max 500ms)'
    done
    rate 99 220ms
    exits 3 "$coalmine" test s.yaml
    says 'expected a percentage'
    rate 99 97%
    sed -i 's/name: request-success-rate,/& query: up,/; s/request-success-rate/mine/' s.yaml
    exits 3 "$coalmine" test s.yaml
    says 'write the number that its query returns'
}

test_plain_values_feed_a_metric_that_counts_requests() {
    local judge='threshold gather=100 max-wait=10m disaster=50'
    expect='phase: Failed, checks: {request-success-rate: {fail: 3, wait: 0}}' rate 99 97
    passes "$breach"
    says 'assumed that every check has enough requests'
    expect='checks: {request-success-rate: 1}' rate 99 20
    passes 'rolled back because request-success-rate was 20.00% (min 99%)'
    rate 99 100 'model: {requests: 0.5}' # 30 requests in ten minutes, at a weight of 10%
    exits 1 "$coalmine" test s.yaml
    says '?      s.yaml: rolled back because request-success-rate had too few requests'
    does_not_say 'enough requests'
    says 'warning: no value broke a bound, but request-success-rate had too few requests at 11m'
}

test_few_may_stand_among_numbers_unless_a_model_counts_the_requests() {
    local judge='threshold gather=100 max-wait=10m disaster=50'
    expect='phase: Failed, checks: {request-success-rate: {wait: 2, fail: 3}}' rate 99 '[few, few, 97]'
    passes "$breach"
    does_not_say 'every check has enough requests'
    rate 99 '[few, 97]' 'model: {requests: 50}'
    exits 3 "$coalmine" test s.yaml
    says 'needs counts of requests'
}

test_scenarios_in_a_list_get_a_message() {
    local key
    rate 99 97
    for key in '' tests: scenarios: canaries: run:; do
        { echo "$key" && sed '1s/^/- /; 2,$s/^/  /' s.yaml; } >list.yaml
        exits 1 "$coalmine" test .
        says 'list.yaml:1: scenarios in a list cannot be run'
        exits 1 "$coalmine" test s.yaml list.yaml
        exits 0 "$coalmine" simulate .
        says 'give each scenario its own file'
        exits 3 "$coalmine" test list.yaml
        says 'give each scenario its own file'
    done
    echo 'suite: {cases: [{canary: c.yaml, metrics: {request-success-rate: 97}}]}' >list.yaml
    exits 1 "$coalmine" test --require-expect .
    says 'scenarios in a list cannot be run'
    echo 'tests: [{name: of another tool, expect: {status: 200}}]' >list.yaml
    exits 0 "$coalmine" test --require-expect .
    does_not_say list.yaml
}

run_cases
