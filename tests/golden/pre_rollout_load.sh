#!/usr/bin/env bash
# In blue/green, a background load in pre-rollout gives the first check its requests. Only then is CM505 silent about it.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/web_objects.sh
. "$root/tests/support/web_objects.sh"

to_canary=http://web-canary.shop/
hook() { echo "{name: $1, type: $1, url: 'http://flagger-loadtester.shop/', metadata: {${3:+type: $3, }cmd: '$2'}}"; } # TYPE COMMAND [TASK]
steady=$(hook rollout "hey -z 1m -q 10 -c 2 $to_canary")

blue_green() { # WEBHOOKS: one failed check rolls it back
    web_canary istio | sed "s|threshold: 3, stepWeights: .*|threshold: 1, iterations: 2, webhooks: [$1],|" >app.yaml
}
warns() { # 0 OR 1: the count of CM505
    "$coalmine" check -o json app.yaml >"$out" || true
    equals "$(jq '[.findings[] | select(.id == "CM505")] | length' "$out")" "$1"
}

test_the_default_verdict_waits_for_the_load_of_the_first_check() {
    blue_green "$steady"
    exits 0 "$coalmine" test app.yaml
    exits 1 "$coalmine" test --comply counted-requests app.yaml
}

test_a_load_of_an_interval_feeds_the_first_check() {
    local options
    for options in '-z 1m -q 10 -c 2' '-z 2m' '-z 10m -q 10 -c 2' '-n 1200 -q 10 -c 2'; do
        blue_green "$(hook pre-rollout "hey $options $to_canary"), $steady"
        exits 0 "$coalmine" test --comply counted-requests app.yaml
        warns 0
    done
}

test_a_sweep_then_loses_no_healthy_release() {
    blue_green "$(hook pre-rollout "hey -z 2m -q 10 -c 2 $to_canary" cmd), $steady"
    exits 0 "$coalmine" sweep --comply counted-requests --runs 50 --rps 5 --errors 0 -o json app.yaml
    equals "$(jq -c '[.cells[].rollback.p]' "$out")" '[0]'
}

test_any_other_load_does_not() {
    local command
    for command in "hey -z 30s -q 10 -c 2 $to_canary" "hey -n 100 -q 10 -c 2 $to_canary" "hey $to_canary" \
        'hey -z 2m -q 10 -c 2 http://web-primary.shop/' 'hey -z 2m -q 10 -c 2 http://web.shop/' \
        'hey -z 2m -q 10 -c 2 http://web-canary.shop:81/' "curl $to_canary"; do
        blue_green "$(hook pre-rollout "$command"), $steady"
        exits 1 "$coalmine" test --comply counted-requests app.yaml
        warns 1
    done
}

test_a_load_in_the_foreground_has_ended_before_the_first_interval() {
    blue_green "$(hook pre-rollout "hey -z 1m -q 10 -c 2 $to_canary" bash), $steady"
    exits 1 "$coalmine" test --comply counted-requests app.yaml
    warns 1
}

test_the_warning_stays_without_a_known_rollout_load() {
    local later
    for later in '' "$(hook rollout "hey -z 1m $to_canary")" "$(hook rollout 'hey -z 1m -q 10 http://web-primary.shop/')"; do
        blue_green "$(hook pre-rollout "hey -z 10m -q 10 -c 2 $to_canary"), $later"
        warns 1
    done
}

test_the_warning_stays_with_steps_or_mirroring() {
    local analysis
    for analysis in 'stepWeights: [10]' 'iterations: 2, mirror: true'; do
        blue_green "$(hook pre-rollout "hey -z 2m -q 10 -c 2 $to_canary"), $steady"
        sed -i "s/iterations: 2/$analysis/" app.yaml
        warns 1
    done
}

run_cases
