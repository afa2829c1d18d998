#!/bin/bash
# How often the operator calls a pre-rollout webhook, as docs/guides/webhooks.md lists it.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

# The first call lasts from 6m to 9m. The release has 20% from then on, and 50% from 10m.
release() { # EXPECTATION TIMELINE_ENTRY...
    cat >life.yaml <<END
life: v1
canary:
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [20, 50]
    webhooks:
      - {name: test, type: pre-rollout, url: "http://test/", timeout: 5m}
      - {name: switch, type: rollback, url: "http://switch/"}
      - {name: report, type: post-rollout, url: "http://report/"}
world: {replicas: 4, startup: 20s}
hooks: {test: {status: ${status:-200}, takes: 3m}, switch: 403}
until: 35m
expect: {$1}
timeline:
$(printf -- '- {%s}\n' 'at: 4m30s, deploy: v2' "${@:2}")
END
    exits 0 "$coalmine" swarm --trace life.yaml
}
calls() { # WEBHOOK COUNT
    equals "$(grep -c "webhook $1\$" "$out")" "$2"
}

test_pause_and_resume_let_the_call_finish() {
    release 'promoted: v2, states: [{at: 8m55s, canaryWeight: 0}, {at: 9m5s, canaryWeight: 20}]' \
        'at: 6m20s, command: pause' 'at: 6m40s, command: resume'
    calls test 1
}
test_the_answer_outlasts_a_long_pause_and_an_eviction() {
    release 'promoted: v2' 'at: 6m20s, command: pause' 'at: 11m, pods: {canary: preempt-one}' 'at: 15m, command: resume'
    calls test 1
}
test_a_failure_during_a_pause_counts() {
    status=500 release 'phase: Failed, promoted: v1' 'at: 6m20s, command: pause' 'at: 12m, command: resume'
    calls test 3
}
test_a_deploy_during_the_pause_gets_its_own_call() {
    release 'promoted: v3' 'at: 6m20s, command: pause' 'at: 7m, deploy: v3' 'at: 12m, command: resume'
    calls test 2
}
test_a_refused_command_lets_the_call_finish() {
    for command in approve retry resume 'promote, seen: v1'; do
        release 'promoted: v2' "at: 6m20s, command: $command"
        calls test 1
        says 'Pre-rollout check test passed'
    done
}
test_abort_cancels_the_call() {
    release 'promoted: v2, states: [{at: 6m40s, phase: Failed}]' \
        'at: 6m10s, command: pause' 'at: 6m20s, command: abort' 'at: 6m45s, command: retry'
    grep -q '0:0[78]:.* webhook test$' "$out"
}
test_promote_cancels_the_call() {
    release 'promoted: v2' 'at: 6m5s, command: promote'
    grep -q '0:0[678]:.* webhook report$' "$out"
}
test_a_promoted_fix_neither_waits_for_the_call_nor_gets_one() {
    release 'states: [{at: 8m, promoted: v3}]' 'at: 6m5s, command: abort' 'at: 6m15s, deploy: v3' 'at: 6m20s, command: promote'
    calls test 1
}
test_a_pass_outlasts_lost_traffic() {
    release 'promoted: v2, states: [{at: 10m20s, canaryWeight: 0}]' 'at: 10m10s, pods: {canary: down}' 'at: 10m40s, pods: {canary: up}'
    calls test 1
}
test_a_pass_outlasts_the_loss_of_the_primary() {
    release 'promoted: v2' 'at: 9m10s, pods: {primary: down}'
    calls test 1
}
test_a_restart_repeats_a_running_call() {
    release 'promoted: v2' 'at: 7m, restart: true'
    calls test 2
}
test_a_revert_calls_no_post_rollout_webhook() {
    release 'phase: Succeeded, promoted: v1' 'at: 9m30s, deploy: v1'
    calls report 0
}
test_the_simulator_also_lets_the_call_finish() {
    cat >scenario.yaml <<'END'
canary:
  provider: istio
  analysis:
    interval: 1m
    stepWeights: [20, 50]
    webhooks: [{name: test, type: pre-rollout, url: "http://test/", timeout: 5m}]
hooks: {test: {status: 200, takes: 3m}}
timeline: [{at: 0s, deploy: v2}, {at: 2m, command: pause}, {at: 2m30s, command: resume}]
expect: {phase: Succeeded, events: [{text: Advance podinfo.test canary weight 20, at: 4m}]}
END
    exits 0 "$coalmine" test scenario.yaml
}

run_cases
