#!/usr/bin/env bash
# An expectation does not pass without being checked, and nothing in a scenario is silently ignored.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

scenario() { # LINE...: $interval replaces the interval
    cat >s.yaml <<END
canary:
  provider: istio
  analysis:
    interval: ${interval-1m}
    threshold: 2
    stepWeights: [10, 20, 30, 40, 50]
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
    webhooks: [{name: gate, type: confirm-promotion, url: 'http://hook.test/'}]
END
    printf '%s\n' "$@" >>s.yaml
}

test_a_forbidden_event_may_be_named_by_a_few_of_its_words() {
    local words
    for words in 'Rolling back' 'Canary failed!' 'failed checks threshold' 'Halt podinfo.test advancement'; do
        scenario 'metrics: {request-success-rate: 90}' "expect: {never: {event: '$words'}}"
        exits 1 "$coalmine" test s.yaml
        says 'never expected: '
    done
    scenario 'expect: {never: {event: [Rolling back, Advance podinfo.test canary weight 5]}}' # 50 is not 5
    exits 0 "$coalmine" test s.yaml
}

test_a_forbidden_event_does_not_match_a_webhook_with_a_longer_name() {
    local waits='Halt podinfo.test advancement waiting for promotion approval'
    scenario 'hooks: {gate 2: closed}' "expect: {never: {event: $waits gate}}"
    sed -i "/webhooks/s|]|, {name: gate 2, type: confirm-promotion, url: 'http://hook.test/'}]|" s.yaml
    exits 0 "$coalmine" test s.yaml
    sed -i 's/approval gate/& 2/' s.yaml
    exits 1 "$coalmine" test s.yaml
}

test_a_slow_canary_without_a_scenario_is_simulated_to_its_end() {
    echo '{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: shop}, spec: {provider: istio, service: {port: 80},
      targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}, analysis: {interval: 30m, threshold: 2, maxWeight: 50, stepWeight: 10}}}' >c.yaml
    exits 0 "$coalmine" simulate c.yaml
    says 'Promotion completed!'
}

reported() { # TEXT: the scenario is not tested, for this reason
    exits 1 "$coalmine" test s.yaml
    says '?      s.yaml'
    says "$1"
}
passes() { # LINE...
    scenario "$@"
    exits 0 "$coalmine" test --require-expect s.yaml
}

test_a_release_that_the_limit_cuts_off_is_reported() {
    scenario 'expect: {never: {phase: Succeeded}}'
    sed -i 's/stepWeights: .*/iterations: 1100/' s.yaml # the default limit allows 1,000 intervals
    reported 'the run ended while the release was still advancing'
    echo 'limit: 24h' >>s.yaml
    exits 1 "$coalmine" test s.yaml
    says 'phase was Succeeded'
    interval=30m passes 'until: 2h' 'expect: {never: {phase: Succeeded}}'
    interval=30m passes 'expect: {states: [{at: 1h, phase: Progressing}]}'
    interval=15m passes 'hooks: {gate: closed}' 'expect: {never: {phase: Succeeded}}'
    interval=15m passes 'timeline: [{at: 0s, deploy: v2}, {at: 20m, command: pause}]' 'expect: {promoted: v1}'
}

test_a_deadline_that_a_hanging_release_meets_is_reported() {
    local stated
    scenario 'hooks: {gate: closed}' 'expect: {finished: {before: 10m}}'
    reported 'the release has not ended'
    for stated in 'phase: WaitingPromotion' 'canaryWeight: 50' 'states: [{at: 1h, phase: WaitingPromotion}]' 'events: [/promotion approval/]'; do
        passes 'hooks: {gate: closed}' "expect: {finished: {before: 10m}, $stated}"
    done
    passes 'expect: {finished: {before: 10m}}'
}

test_a_timeline_without_a_deploy_is_reported() {
    local down='timeline: [{at: 3m, pods: {canary: down}}]'
    scenario "$down" 'expect: {promoted: v1, never: {phase: Succeeded}}'
    reported 'the timeline has no deploy'
    passes "$down" 'expect: {rollouts: 0}'
    passes "$down" 'expect: {phase: Initialized}'
    passes 'timeline: []' 'expect: {never: {phase: Progressing}}'
    passes 'timeline: [{at: 3m, scale: 5}]' 'expect: {promoted: v1}'
    passes 'timeline: [{at: 3m, pods: {primary: down}}]' 'until: 5m' 'expect: {outage: 2m}'
}

test_a_metric_that_an_edit_adds_reads_the_model() {
    scenario 'model: {requests: 100, versions: {v2: {latency: {p50: 900ms, p99: 2s}}}}' 'timeline:' \
        '  - {at: 0s, edit: {analysis: {metrics: [{name: request-duration, thresholdRange: {max: 500}, interval: 1m}]}}}' \
        '  - {at: 1m, deploy: v2}' 'expect: {phase: Failed}'
    exits 0 "$coalmine" test --require-expect s.yaml
    says 'rolled back because request-duration was 2s'
}

test_fields_without_effect_are_reported() {
    scenario 'timeline: [{at: 0s, deploy: v2}, {at: 3m, close: gate, for: 30s}, {at: 3m, fail: save, for: 1m}]' \
        'model: {requests: 100, versions: {v2: {warmup: {errors: 50%}, coldPods: {for: 1m, errors: 0.1%}}}}' 'expect: {rollouts: 1}'
    exits 0 "$coalmine" test s.yaml
    says "timeline[1]: \`for\` has no effect without \`fail\`"
    says "warmup: \`errors\` has no effect without \`for\`"
    equals "$(cat "$out" "$err" | grep -c 'warning: ')" 2
}

test_an_expectation_for_the_first_of_several_canaries_is_reported() {
    printf '%s\n' 'canary: [{name: a, skipAnalysis: true, analysis: {}}, {name: b, skipAnalysis: true, analysis: {}}]' \
        'expect: {never: {phase: Failed}, canaries: {b: {promoted: v2}}}' >s.yaml
    exits 0 "$coalmine" test s.yaml
    says 'are checked only for Canary a'
}

test_a_forbidden_webhook_name_is_not_taken_for_the_wrong_case() {
    scenario 'hooks: {gate: closed}' 'expect: {never: {event: /gate/}}'
    sed -i 's/gate/confirm-promotion/' s.yaml # another Event begins with "Confirm-promotion"
    exits 1 "$coalmine" test s.yaml
    says 'never expected: Halt podinfo.test advancement waiting for promotion approval confirm-promotion'
    does_not_say 'another case'
}

test_a_forbidden_event_in_the_wrong_case_gets_a_warning() {
    local text
    for text in '/rolling back/' 'rolling back' '/rolling back/i'; do
        scenario "expect: {never: {event: '$text'}}"
        exits 0 "$coalmine" test s.yaml
        says 'write /(?i)TEXT/'
    done
    scenario "expect: {never: {event: ['/(?i)rolling back/', /Rolling back/, /connection refused/, Rolling back]}}"
    exits 0 "$coalmine" test s.yaml
    does_not_say 'warning'
}

run_cases
