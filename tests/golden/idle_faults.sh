#!/usr/bin/env bash
# A scenario's fault happens, or the output says that it did not. That fails no pipeline.
# shellcheck disable=SC2016 # the messages have backticks
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/small_scenario.sh
. "$root/tests/support/small_scenario.sh"

told() { # MESSAGE TEXT [WEBHOOKS]
    local format
    scenario "${@:2}"
    exits 0 "$coalmine" check --fail-on warning s.yaml
    for format in text json junit; do
        exits 0 "$coalmine" test --require-expect -o $format s.yaml
        says "$1"
    done
    exits 0 "$coalmine" simulate s.yaml --db s.db
    says "$1"
}
quiet() { # TEXT [WEBHOOKS]
    scenario "$@"
    exits 0 "$coalmine" simulate s.yaml
    does_not_say note:
    does_not_say warning:
}
model() { echo "model: {requests: 100, versions: {$1}, ${2-}}"; }
timeline() { echo "timeline: [{at: 0s, deploy: v2}, $1]"; }

test_a_fault_that_changes_nothing_is_named() {
    told 'the same without the entry of `during` in line 2' \
        $'metrics: {request-success-rate: {during: [{from: 0s, is: 100},\n  {from: 3m, is: 50}]}}'
    does_not_say 'line 1'
    told 'without the fault in line 1' 'faults: [{fail: routes-set, from: 1h}]'
    told 'without `onset`' "$(model 'v2: {onset: {weight: 80, errors: 90%}}')"
    told 'without `errors`' "$(model 'default: {onset: {after: 1m, slowdown: 1.1}}, v2: {errors: 50%}')"
    told 'without `errors`' "$(model 'v2: {errors: 50%}')"$'\ncanaries: {podinfo: {model: {requests: 20}}}'
    told 'without the outage' "$(model '' 'outages: [{from: 1h}]')"
    told 'without `pods`' "$(timeline '{at: 30m, pods: {canary: restarted}}')"
    told 'answer in line 1' 'hooks: {smoke: {at: {5m: 500}}}' "$(hook smoke pre-rollout)"
}

test_a_fault_that_happens_gets_no_note() {
    quiet 'faults: [{fail: routes-set, from: 2m, for: 1m}]'
    quiet "$(model 'v2: {errors: 0.5%, latency: {p99: 300ms}}')"
    quiet 'metrics: {request-success-rate: {during: [{from: 2m, to: 3m, is: 99.5}], otherwise: 100}}'
}

test_chance_and_rollbacks_get_no_note() {
    quiet 'faults: [{fail: routes-set, from: 1h, chance: 5%}]'
    quiet "$(model 'v2: {errors: 50%}')"$'\nhooks: {smoke: 500}' "$(hook smoke pre-rollout)"
}

test_a_chance_of_zero_never_fires() {
    quiet 'faults: [{fail: routes-set, chance: 0%}]'
    says 'Succeeded at 8m'
}

test_metrics_that_override_the_model_get_a_warning() {
    local both=$'\nmetrics: {request-success-rate: 100, request-duration: 80}'
    told 'errors, because `metrics` gives the values of request-success-rate' "$(model 'v2: {errors: 50%}')$both"
    told 'latency, because `metrics` gives the values of request-duration' "$(model 'v2: {latency: {p99: 2s}}')$both"
    told 'outages, because `metrics`' "$(model '' 'outages: [{from: 2m}]')$both"
    quiet "$(model 'v2: {errors: 50%}')"$'\nmetrics: {request-success-rate: {model: success-rate}, request-duration: 80}'
}

test_a_gate_that_was_never_closed_gets_a_warning() {
    local gate
    gate=$(hook gate confirm-promotion)
    told 's.yaml:1: gate gate is opened, but was never closed' "$(timeline '{at: 30m, open: gate}')" "$gate"
    told 'never closed' 'hooks: {gate: {at: {30m: open}}}' "$gate"
    quiet "$(timeline '{at: 1m, close: gate}, {at: 30m, open: gate}')" "$gate"
}

test_a_field_that_its_source_ignores_gets_a_warning() {
    local field
    for field in 'start: 5m' 'otherwise: 0' 'primary: 100'; do
        told "\`${field%:*}\` is ignored beside \`checks\`" "metrics: {request-success-rate: {checks: [100], $field}}"
    done
}

test_latencies_that_look_like_seconds_get_a_warning() {
    told 'read as milliseconds' 'metrics: {request-duration: 10}'
    told 'read as milliseconds' 'metrics: {request-duration: 200 0.9x30}'
    quiet 'metrics: {request-duration: 11}'
    quiet 'metrics: {request-duration: 2ms}'
}

test_a_run_that_is_cut_off_says_so() {
    told 'cut off at its limit of 3m' 'limit: 3m'
    quiet 'until: 3m'
    scenario ''
    sed -i 's/^expect.*/expect: {phase: Succeeded}/' s.yaml
    echo 'timeline: [{at: 0s, deploy: v2}, {at: 2m, command: pause}]' >>s.yaml
    exits 1 "$coalmine" test s.yaml
    says 'cut off at its limit of 2h2m'
}

test_an_expected_wait_at_a_gate_needs_no_later_limit() {
    local gate
    for gate in rollout=Waiting traffic-increase=Progressing promotion=WaitingPromotion; do
        scenario 'hooks: {gate: closed}' "$(hook gate "confirm-${gate%=*}")"
        for expect in "phase: ${gate#*=}" 'never: {phase: Succeeded}'; do
            sed -i "s/^expect.*/expect: {$expect}/" s.yaml
            exits 0 "$coalmine" test --require-expect s.yaml
            does_not_say 'cut off'
        done
    done
    sed -i 's/^expect.*/expect: {phase: Succeeded}/' s.yaml
    exits 1 "$coalmine" test s.yaml
    says 'cut off at its limit of 2h'
    told 'cut off at its limit of 5m' $'limit: 5m\nhooks: {gate: closed}' "$(hook gate confirm-rollout)"
}

test_a_wait_at_a_gate_is_cut_off_if_a_fault_may_come_later() {
    local source
    { echo Time,success && printf '2024-01-01 0%s\n' 0:00:00,100% 3:00:00,60%; } >s.csv
    for source in '{during: [{from: 3h, is: 60}], otherwise: 100}' '{csv: s.csv, lookback: 24h}'; do
        scenario $'hooks: {gate: closed}\n'"metrics: {request-success-rate: $source}" "$(hook gate confirm-promotion)"
        sed -i 's/^expect.*/expect: {phase: WaitingPromotion}/' s.yaml
        exits 0 "$coalmine" test s.yaml
        says 'cut off at its limit of 2h'
        echo 'limit: 4h' >>s.yaml
        exits 1 "$coalmine" test s.yaml
    done
}

test_a_note_has_one_severity_and_names_its_file_once() {
    scenario 'metrics: {request-duration: 10}'
    exits 0 "$coalmine" test s.yaml
    grep -q '^warning: s.yaml:1: the values of request-duration are read as milliseconds' "$out"
    scenario 'metrics: {request-success-rate: 101}'
    exits 1 "$coalmine" test s.yaml
    grep -q '^s.yaml: warning: request-success-rate was 101' "$out"
    scenario 'expect: {maxWeight: 100}'
    sed -i '$d' s.yaml
    exits 0 "$coalmine" test s.yaml
    grep -q '^note: s.yaml:1: `maxWeight` tests nothing' "$out"
}

test_the_warnings_that_fail_check_are_in_every_format() {
    local format
    scenario 'faults: [{fail: save, from: 5m, to: 2m}]'
    exits 1 "$coalmine" check s.yaml
    says CM017
    for format in json junit tap; do
        exits 0 "$coalmine" test -o $format s.yaml
        says 'the time ends at 2m, before it begins'
    done
}

run_cases
