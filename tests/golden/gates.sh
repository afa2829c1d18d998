#!/usr/bin/env bash
# check and prove say whether a gate can hold a release, and stored traces survive its new call.
. "$(dirname "$0")/../support/cases.sh"

tester=http://flagger-loadtester.test
canary() { # STEPS TYPE URL [MORE-WEBHOOKS]
    cat >canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: test}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 2, $1,
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}],
    webhooks: [{name: board, type: $2, url: "$3", timeout: 30s}${4:+, $4}]}
END
}
gate_findings() { "$coalmine" check canary.yaml 2>&1 | { grep -oE 'CM5(02|14|23|24)' || :; } | sort -u | xargs; }

test_a_gate_that_is_never_called_gets_a_warning_and_no_tick() {
    local steps
    for steps in 'iterations: 2' 'iterations: 2, match: [{headers: {x-staff: {exact: a}}}]'; do
        canary "$steps" confirm-traffic-increase http://board.test/
        equals "$(gate_findings)" CM523
        exits 0 "$coalmine" prove canary.yaml -o json
        says 'which this strategy never calls'
        does_not_say 'nothing advances past a closed gate'
    done
    canary 'stepWeights: [50]' confirm-traffic-increase http://board.test/
    equals "$(gate_findings)" CM502
}

test_a_gate_at_the_wrong_path_gets_a_warning() {
    local type path want
    while read -r type path want; do
        canary 'stepWeights: [50]' "$type" "$tester$path"
        equals "$type $path $(gate_findings)" "$type $path $want"
    done <<END
confirm-promotion /gate/open CM524
confirm-rollout /gate/close CM524
confirm-rollout /gate/state CM524
confirm-rollout /rollback/check CM502 CM524
confirm-rollout /gate/check CM502
rollback /rollback/open CM524
rollback /gate/check CM524
rollback /rollback/check
post-rollout /gate/close
END
    canary 'stepWeights: [50]' confirm-rollout "$tester/gate/check" "{name: reset, type: confirm-rollout, url: \"$tester/gate/close\"}"
    equals "$(gate_findings)" CM502
    canary 'stepWeights: [50]' confirm-rollout http://board.test/gate/open
    equals "$(gate_findings)" CM502
}

test_prove_notices_a_second_deploy_that_skips_the_gate() {
    canary 'stepWeights: [50]' confirm-rollout http://board.test/
    exits 0 "$coalmine" prove canary.yaml -o json
    says 'nothing advances past a closed gate'
    exits 0 "$coalmine" prove canary.yaml --comply own-approval
    says '✗ a release can advance past a closed gate'
}

test_a_slow_yes_is_not_for_a_version_that_came_meanwhile() {
    canary 'stepWeights: [10, 50]' confirm-rollout http://board.test/
    cat >s.yaml <<END
canary: canary.yaml
hooks: {board: {takes: 20s}}
timeline: [{at: 0s, deploy: v2}, {at: 10s, close: board}, {at: 10s, deploy: v3}]
until: 20m
expect: {promoted: v1, phase: Waiting}
END
    exits 0 "$coalmine" test s.yaml
}

run_cases
