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

run_cases
