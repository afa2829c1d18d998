#!/usr/bin/env bash
# `audit --incident --save` on a generated history. tests/sources/audit_incident.sh saves recorded incidents.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
original=$root/docs/whatif/shop/checkout.yaml
exits 0 "$coalmine" audit "$original" --generate --since 7d --history "$work/shop.db" --runs 100

canary() { # [SED]: standard input is added to its analysis
    mkdir -p deploy
    sed "${1-}" "$original" - >deploy/canary.yaml
}
save() { # EXIT WORD...: this service fails about 13% of its requests from 14:02 to 14:15
    exits "$1" "$coalmine" audit --history "$work/shop.db" --runs 100 --incident '2026-01-10 14:02' --save tests/outage.yaml "${@:2}"
}
tests() { # EXIT
    exits "$1" "$coalmine" test --require-expect tests
}
both_pass() {
    tests 0
    says '2 passed'
    does_not_say warning
}
exec </dev/null

test_a_looser_canary_fails_and_a_stricter_one_passes() {
    canary
    save 0 deploy
    says 'saved tests/outage.yaml, a passing test'
    says 'saved tests/outage-healthy.yaml'
    both_pass
    for edit in 's/min: 99/min: 80/' 's/threshold: 2/threshold: 30/' 's/stepWeight: 10/stepWeight: 11/' 's/max: 500/max: 10/'; do
        canary "$edit"
        tests 1
    done
    for edit in 's/min: 99/min: 99.5/' 's/threshold: 2/threshold: 1/' 's/threshold: 2/threshold: 3/' 's/stepWeight: 10/stepWeight: 1/'; do
        canary "$edit"
        both_pass
    done
}

test_a_late_fault_still_limits_the_first_step() {
    steps() { canary "/maxWeight/d; s/stepWeight: 10/stepWeights: [$1]/"; }
    steps '12, 20, 30, 40, 50'
    save 0 deploy --incident '2026-01-10 14:00'
    grep -F 'canaryWeight: {above: 30}' tests/outage.yaml
    both_pass
    steps '5, 20, 30, 40, 50'
    both_pass
    steps '13, 20, 30, 40, 50'
    tests 1
    steps '12'
    tests 1
}

test_a_no_is_saved_as_a_failing_test() {
    canary 's/min: 99/min: 70/'
    save 1 deploy
    says 'a failing test'
    does_not_say disagrees
    tests 1
    canary
    both_pass
}

test_a_test_that_disagrees_with_the_replay_says_so() {
    canary 's/min: 99/min: 87.5/; s/threshold: 2/threshold: 6/'
    save 1 deploy
    says 'Not reliably'
    says 'the test disagrees with the replay'
    grep -F "with a chance of $(sed -n 's/.* with a chance of \([0-9.]*%\).*/\1/p' "$out")." tests/outage.yaml
}

test_a_control_that_fails_is_left_out() {
    canary 's/min: 99/min: 99.99/'
    save 1 deploy
    says 'warning: the healthy control tests/outage-healthy.yaml is left out'
    equals "$(ls tests)" outage.yaml
}

test_a_metric_that_always_fails_does_not_pass_the_test() {
    canary 's/max: 500/max: 100/'
    save 0 deploy # in a replay, a generated latency stops no healthy release
    says 'the test lets metric request-duration pass'
    canary 's/max: 500/max: 100/; s/min: 99/min: 80/'
    tests 1
}

test_no_answer_saves_nothing() {
    canary
    save 3 deploy --incident '2026-01-10 15:02'
    says '2026-01-10 14:02 UTC'
    says 'nothing is saved'
    [ ! -e tests ]
}

test_no_other_content_is_overwritten() {
    canary
    save 0 .
    save 0 .
    rm tests/outage.yaml
    echo '# mine' >tests/outage-healthy.yaml
    save 4 .
    says 'tests/outage-healthy.yaml exists with other content'
    equals "$(cat tests/*)" '# mine'
    save 4 deploy --save deploy/canary.yaml
    cmp deploy/canary.yaml "$original"
    save 4 deploy --save deploy/canary.yaml/outage.yaml
}

test_the_files_move_with_their_repository() {
    canary
    mkdir old
    mv deploy 'old/my: #deploy'
    save 0 "$PWD/old/my: #deploy" --save old/tests/a/outage.yml
    mv old new
    cd new
    both_pass
}

test_options_and_standard_input_are_kept() {
    canary '/namespace:/d; /provider:/d'
    save 0 - -n prod --provider linkerd --profile flagger-1.44 --deviate safe-rollback <deploy/canary.yaml
    equals "$(grep -cE '^(provider: linkerd|profile: flagger-1.44|  - safe-rollback)$' tests/outage.yaml)" 3
    both_pass <deploy/canary.yaml
}

test_what_a_history_does_not_tell_stops_no_release() {
    canary 's|^  namespace: prod|&\n  annotations: {coalmine.dev/manual-steps: "20,40", coalmine.dev/window: "Tue-Thu 09:00-16:00 UTC"}|' <<END
      - {name: queue, templateRef: {name: queue}, thresholdRange: {max: 5}}
    webhooks:
      - {name: stop, type: rollback, url: "http://tester/rollback/check"}
END
    cat >queue.yaml <<END
{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: queue, namespace: prod},
  spec: {provider: {type: prometheus, address: "http://prometheus:9090"}, query: 'sum(queue_length{app="{{ target }}"})'}}
END
    save 0 deploy queue.yaml
    both_pass
    sed -i 's/min: 99/min: 80/' deploy/canary.yaml
    tests 1
}

own_query() { # STATUS [SERIES]: the Canary of the case gets a query of errors
    canary '/- name: request-success-rate/,/min:/d' <<END
      - {name: errors, templateRef: {name: errors}, thresholdRange: {max: 1}, interval: 1m}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: |
    100 * (sum(rate(${2:-istio_requests_total}{destination_workload="{{ target }}",response_code$1}[{{ interval }}])) or vector(0))
    / sum(rate(${2:-istio_requests_total}{destination_workload="{{ target }}"}[{{ interval }}]))
END
}

test_a_narrowed_query_fails_with_the_incident_as_it_does_without() {
    own_query '=~"5.."'
    save 0 deploy
    both_pass
    own_query '="503"'
    exits 1 "$coalmine" test --require-expect deploy
    tests 1
    says 'warning: only metric errors stops the release'
    exits 1 "$coalmine" test --require-expect deploy tests/outage-healthy.yaml
    exits 1 "$coalmine" test tests
    says 'warning: only metric errors stops the release'
}

test_too_few_requests_are_no_stated_cause() {
    canary 's|^  namespace: prod|&\n  annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=10m}|; s/min: 99/min: 80/'
    mkdir tests
    echo '{canary: ../deploy, model: {requests: 0.1, versions: {v2: {errors: 5%}}}, expect: {phase: Failed}}' >tests/few.yaml
    tests 1
    says 'warning: no value broke a bound, but request-success-rate had too few requests'
    sed -i 's/phase: Failed/&, events: [\/^Wait for more requests\/]/' tests/few.yaml
    tests 0
}

test_the_saved_files_refer_to_the_series() {
    local series='{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: checkout},
        spec: {series: [{name: istio_requests_total, labels: {destination_workload: [], response_code: []}}]}}'
    own_query '=~"5.."'
    save 0 deploy
    says 'coalmine init deploy --prometheus URL --save-series tests/checkout-series.yaml'
    for place in tests elsewhere; do
        rm -r tests
        mkdir -p tests $place
        echo "$series" >$place/series.yaml
        own_query '=~"5.."'
        if [ $place = tests ]; then save 0 deploy; else save 0 deploy $place; fi
        does_not_say save-series
        exits 0 "$coalmine" test tests/outage*.yaml
        does_not_say save-series
        own_query '=~"5.."' istio_request_total
        exits 1 "$coalmine" test tests/outage*.yaml
        says 'did you mean "istio_requests_total"'
    done
}

test_a_loosened_bound_is_named_first() {
    canary
    save 0 deploy
    canary 's/min: 99/min: 80/'
    exits 1 "$coalmine" test tests/outage.yaml
    equals "$(sed -n 2p "$out")" "  deploy/canary.yaml:$(grep -n 'min: 80' deploy/canary.yaml | cut -d: -f1): metric request-success-rate: its bound (min 80%) lets 87.30% pass"
    does_not_say 'request-duration: its bound'
}

test_a_new_manual_step_gets_the_lines_that_approve_it() {
    manual() { canary "s|^  namespace: prod|&\n  annotations: {coalmine.dev/step-lengths: '$1'}|"; }
    follow_the_advice() {
        exits 1 "$coalmine" test tests/outage-healthy.yaml
        says 'waits at a manual step'
        sed -nE 's/^    (timeline:|  - \{at: )/\1/p' "$out" >>tests/outage-healthy.yaml
        both_pass
    }
    canary
    save 0 deploy
    manual 20=manual
    follow_the_advice
    manual '20=manual 40=manual promotion=manual'
    follow_the_advice
}

test_a_new_rollback_webhook_changes_nothing_and_another_metric_gets_its_line() {
    canary
    save 0 deploy
    canary <<<'    webhooks: [{name: stop, type: rollback, url: "http://tester/rollback/check"}]'
    both_pass
    canary <<<'      - {name: memory, query: "sum(container_memory_usage_bytes)", thresholdRange: {max: 500}}'
    tests 3
    says 'memory: 250'
}

test_a_day_needs_its_time() {
    canary
    save 2 deploy --incident 'last Tuesday'
    says 'add the time of day'
}

test_4xx_that_no_history_has_cast_no_doubt() {
    canary 's/min: 99/min: 70/; s|^  namespace: prod|&\n  annotations: {coalmine.dev/series: istio}|' <<<'      - {name: request-4xx-rate, thresholdRange: {max: 30}}'
    save 1 deploy
    does_not_say 'could not be replayed'
    does_not_say request-4xx-rate
    save 1 deploy -o wide
    says 'Not replayed: metric request-4xx-rate'
    exits 1 "$coalmine" audit deploy --history "$work/shop.db" --runs 100 --incident '2026-01-10 10:00'
    says 'could not be replayed'
    canary 's|^  namespace: prod|&\n  annotations: {coalmine.dev/series: istio}|' <<<'      - {name: request-4xx-rate, thresholdRange: {max: 30}}'
    exits 0 "$coalmine" audit deploy --history "$work/shop.db" --runs 100
    does_not_say 'only in part'
}

test_it_needs_an_incident_and_one_canary_in_a_file() {
    canary
    exits 2 "$coalmine" audit deploy --save a.yaml
    says 'needs --incident'
    save 2 deploy --save outage
    says 'must end in .yaml'
    save 2 <(cat deploy/canary.yaml)
    says 'cannot refer to the pipe'
    save 2 "$root/docs/guides/shop/app.yaml"
    says 'coalmine init'
    save 2 "$root/docs/whatif/shop"
    says 'give --name'
    save 0 "$root/docs/whatif/shop" --name checkout
    both_pass
}

run_cases
