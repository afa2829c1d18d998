#!/usr/bin/env bash
# `test` passes only what it has tested, and a gap is closed or accepted by the step that it prints.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

rate='{name: request-success-rate, thresholdRange: {min: 99}}'
loose='{name: request-success-rate, thresholdRange: {min: 40}}'
latency='{name: request-duration, thresholdRange: {max: 500}}'
unread='{name: errors, templateRef: {name: elsewhere}, thresholdRange: {max: 1}}'
k6='{name: k6, type: rollout, url: "http://k6.shop/launch-test"}'
load='{name: load, url: "http://flagger-loadtester.shop/", metadata: {cmd: "hey -z 1m http://cart-canary.shop/"}}'
gate='{name: ok, type: confirm-promotion, url: "http://gate.shop/gate/check"}'

canary() { # METRICS [WEBHOOKS], with $service, $interval, $threshold and $suspend
    cat <<EOF
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: ${service:-cart}, namespace: shop}
spec:
  provider: istio
  suspend: ${suspend:-false}
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: ${service:-cart}}
  service: {port: 80}
  analysis:
    interval: ${interval:-1m}
    threshold: ${threshold:-3}
    stepWeight: 10
    maxWeight: 50
    metrics: [$1]
    webhooks: [${2-}]
EOF
}
scenario() { printf '%s\n' 'canary: c.yaml' "$@"; }
save_printed_scenario() { mkdir -p tests && sed -n '/^    canary:/,/^    expect:/s/^    //p' "$out" >tests/printed.yaml; }
save_printed_entry() { { echo ignore: && sed -n 's/.* in \.coalmine\.yaml[^:]*: /  - /p' "$out"; } >.coalmine.yaml; }
printed_comment() { grep -o '# coalmine: .*' "$out"; }

test_a_scenario_hides_no_failing_built_in_test() {
    canary "$loose" >c.yaml
    scenario 'expect: {phase: Succeeded}' >s.yaml
    exits 1 "$coalmine" test .
    says 'FAILED shop/cart: promotes a release with 50% errors'
}

test_a_canary_that_promotes_errors_fails() {
    canary "$latency" "$load" >c.yaml
    exits 1 "$coalmine" test c.yaml
    says 'FAILED shop/cart'
    says 'ignore-document CM317'
}

test_what_is_not_tested_is_marked_in_every_format() {
    canary '' >c.yaml
    exits 1 "$coalmine" test c.yaml
    says '?      shop/cart: not tested'
    says '0 passed, 0 failed, 0 unreadable, 1 not tested'
    exits 1 "$coalmine" test c.yaml -o json
    equals "$(jq -c '[.passed, .failed, .notTested, .cases[0].mark, .cases[0].outcome]' "$out")" '[0,0,1,"?","not-tested"]'
    exits 1 "$coalmine" test c.yaml -o tap
    says 'not ok 1 - shop/cart'
    exits 1 "$coalmine" test c.yaml -o junit
    says 'failures="1"'
}

test_the_printed_scenario_closes_the_gap() {
    local parts
    for parts in "$unread|" "|$load, $k6" "$latency|$load, $k6" "$latency|{name: stop, type: rollback, url: 'http://judge.shop/'}"; do
        canary "${parts%|*}" "${parts#*|}" >c.yaml
        exits 1 "$coalmine" test c.yaml
        says '?      shop/cart'
        save_printed_scenario
        exits 0 "$coalmine" test --require-expect c.yaml tests
    done
}

test_a_load_test_in_the_background_is_not_offered_as_a_test() {
    canary '' "$load" >c.yaml
    exits 1 "$coalmine" test c.yaml
    does_not_say 'save this scenario'
}

test_only_a_webhook_stands_in_for_metrics_that_miss_errors() {
    canary "$latency" "$k6, {name: tell, type: post-rollout, url: 'http://chat.shop/'}" >c.yaml
    scenario 'metrics: {request-duration: 900}' 'hooks: {tell: 500}' 'expect: {phase: Failed}' >s.yaml
    exits 1 "$coalmine" test .
    says '1 passed, 0 failed, 0 unreadable, 1 not tested'
}

test_a_rollback_for_another_cause_stands_in_for_no_unread_query() {
    local cause
    canary "$latency, {name: lag, templateRef: {name: elsewhere}, thresholdRange: {max: 1}}" "$load" >c.yaml
    for cause in 'metrics: {lag: 0, request-duration: 900}' 'metrics: {lag: 0}'$'\n''hooks: {load: 500}'; do
        scenario "$cause" 'expect: {phase: Failed}' >s.yaml
        exits 1 "$coalmine" test .
        says '1 passed, 0 failed, 0 unreadable, 1 not tested'
    done
    save_printed_scenario
    exits 0 "$coalmine" test .
}

test_the_printed_comment_or_entry_accepts_the_gap() {
    local parts comment
    for parts in "|" "$unread|" "|$gate" "$latency|$gate" "$latency|"; do
        canary "${parts%|*}" "${parts#*|}" >'my canary.yaml'
        exits 1 "$coalmine" test .
        comment=$(printed_comment)
        save_printed_entry
        exits 0 "$coalmine" test .
        says '0 passed, 0 failed, 0 unreadable, 1 excused'
        exits 0 "$coalmine" check .
        does_not_say 'breaks CM318'
        rm .coalmine.yaml
        echo "$comment" >>'my canary.yaml'
        exits 0 "$coalmine" test .
        exits 0 "$coalmine" test - <'my canary.yaml'
    done
}

test_check_does_not_ask_to_remove_an_entry_that_test_needs() {
    canary "$latency" '{name: ok, type: confirm-rollout, url: "http://gate.shop/gate/check"}' >c.yaml
    exits 1 "$coalmine" test c.yaml
    says 'id: CM317'
    save_printed_entry
    exits 0 "$coalmine" test c.yaml
    exits 0 "$coalmine" check c.yaml
    does_not_say 'CM015'
}

test_the_printed_entry_accepts_a_gap_in_a_pipe() {
    canary "$unread" >c.yaml
    exits 1 "$coalmine" test - <c.yaml
    says 'for all Canaries'
    save_printed_entry
    exits 0 "$coalmine" test - <c.yaml
}

test_a_comment_accepts_only_its_own_canary() {
    local comment='# coalmine: ignore-document CM318 on purpose'
    { service=a canary '' && service=b canary '' && echo "$comment" && service=c canary ''; } >c.yaml
    exits 1 "$coalmine" test c.yaml -o json
    equals "$(jq -c '[.cases[].mark]' "$out")" '["?","-","?"]'
}

test_a_suppression_excuses_no_other_fault() {
    echo 'ignore: [{id: CM318, reason: known}]' >.coalmine.yaml
    canary "$latency" >c.yaml
    exits 1 "$coalmine" test c.yaml
    echo 'ignore: [{id: CM317, reason: known}, {id: CM318, reason: known}]' >.coalmine.yaml
    canary "$loose" "$k6" >c.yaml
    exits 1 "$coalmine" test c.yaml
    echo 'ignore: [{id: CM301, reason: known}, {id: CM318, paths: [other.yaml], reason: known}]' >.coalmine.yaml
    canary '' >c.yaml
    exits 1 "$coalmine" test c.yaml
}

test_the_printed_entry_accepts_a_chart_that_is_left_out() {
    canary "$rate" >c.yaml
    mkdir -p chart/templates
    printf 'apiVersion: v2\nname: pay\nversion: 1.0.0\n' >chart/Chart.yaml
    service='{{ .Release.Name }}' canary "$rate" >chart/templates/canary.yaml
    exits 1 "$coalmine" test .
    says '1 passed, 0 failed, 0 unreadable, 1 not tested'
    save_printed_entry
    exits 0 "$coalmine" test .
}

test_a_suspended_canary_is_tested_as_if_resumed() {
    suspend=true canary "$rate" >c.yaml
    exits 0 "$coalmine" test c.yaml
    says 'stops 50% errors'
    suspend=true canary "$loose" >c.yaml
    exits 1 "$coalmine" test c.yaml
    suspend=true canary "$unread" >c.yaml
    exits 1 "$coalmine" test c.yaml
    save_printed_scenario
    exits 0 "$coalmine" test c.yaml tests
}

test_a_skipped_analysis_is_named_as_the_gap() {
    local metric
    for metric in '' "$unread"; do
        canary "$metric" | sed 's/suspend: false/skipAnalysis: true/' >c.yaml
        exits 1 "$coalmine" test c.yaml
        says 'not tested, because skipAnalysis promotes every version'
    done
}

test_a_what_if_file_is_skipped_beside_a_test() {
    canary "$rate" >c.yaml
    scenario 'metrics: {request-success-rate: 97}' >s.yaml
    exits 0 "$coalmine" test .
    says '1 passed, 0 failed, 0 unreadable, 1 skipped'
    exits 1 "$coalmine" test --require-expect .
    exits 1 "$coalmine" test s.yaml
    says 'it expects nothing'
}

test_a_what_if_file_stands_in_for_no_test() {
    { canary "$unread" && service=pay canary "$rate"; } >c.yaml
    printf 'canary: {from: c.yaml, name: cart}\nmetrics: {errors: 5}\n' >s.yaml
    exits 1 "$coalmine" test .
    says '1 not tested, 1 skipped'
}

test_a_scenario_that_proves_nothing_is_not_tested() {
    canary "$rate" >c.yaml
    scenario 'model: {versions: {v2: {errors: 5%}}}' 'expect: {phase: Failed}' >no-traffic.yaml
    scenario 'expect: {never: {canaryWeight: 25}}' >stepped-over.yaml
    exits 1 "$coalmine" test .
    says '1 passed, 0 failed, 0 unreadable, 2 not tested'
}

test_a_bad_release_that_is_mostly_promoted_is_missed() {
    # The 15 minutes of the last check bring about 40 requests, and so two errors.
    threshold=5 canary "$rate" >c.yaml
    exits 0 "$coalmine" test c.yaml --rps 0.1
    says 'stops 50% errors; misses 5% errors and 10x latency'
}

test_a_slow_release_ends_within_the_default_limit() {
    interval=30m canary "$rate" >c.yaml
    scenario 'expect: {phase: Succeeded}' >s.yaml
    exits 0 "$coalmine" test .
    interval=10m threshold=20 canary "$rate" >c.yaml
    scenario 'metrics: {request-success-rate: 90}' 'expect: {phase: Failed}' >s.yaml
    exits 0 "$coalmine" test .
}

test_a_canary_that_starts_no_release_fails_and_is_no_gap() {
    canary "$rate" | sed 's/istio/traefik/; s/port: 80/&, appProtocol: grpc/' >c.yaml
    echo 'ignore: [{id: CM313, reason: known}, {id: CM318, reason: known}]' >.coalmine.yaml
    exits 1 "$coalmine" test c.yaml
    says 'FAILED shop/cart: starts no release, because request-success-rate cannot see failed gRPC calls'
}

run_cases
