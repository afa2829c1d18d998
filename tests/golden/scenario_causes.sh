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

run_cases
