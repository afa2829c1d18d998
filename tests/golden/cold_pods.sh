#!/usr/bin/env bash
# simulate and sweep predict what the operator does with cold pods. The expected shares were measured with a real Prometheus,
# for pods that are ten times slower at their first request.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

canary() { # PODS [SED-SCRIPT]: as init writes it
    sed -e "s/replicas: 10/replicas: $1/" -e '/weight-by/{p; s/weight-by.*/rollback: at-once/p; s/rollback.*/judge.request-duration: threshold gather=100 max-wait=10m/}' \
        "$root/docs/guides/pods/cold.yaml" | sed "${2-}" >canary.yaml
}
rolled_back() { # CONDITION OPTION...: of the share of all releases, at 10 and 50 requests a second
    "$coalmine" sweep canary.yaml --rps 10,50 --errors 0% --latency 40,200 --runs 200 -o json "${@:2}" |
        jq -e "[.cells[].rollback.p] | add / length | debug | $1"
}

test_ten_pods_lose_most_good_releases() {
    canary 10
    rolled_back '. == 0'
    rolled_back '. > 0.9' --cold-pods 1m,10  # 8 of 8
    exits 0 "$coalmine" simulate canary.yaml --rps 50 --latency 40,200 --cold-pods 1m,10
    says '3 failed'
}

test_four_pods_fail_two_checks_because_one_step_adds_no_pod() {
    canary 4
    rolled_back '. < 0.1' --cold-pods 1m,10
    exits 0 "$coalmine" simulate canary.yaml --rps 50 --latency 40,200 --cold-pods 1m,10
    says 'Succeeded at'
    says '2 failed'
}

test_behind_a_router_the_pods_are_cold_only_once() {
    canary 10 '/weight-by/d; s/provider: kubernetes/provider: gatewayapi:v1/; s/service: {port: 8080}/service: {port: 8080, gatewayRefs: [{name: web}]}/'
    rolled_back '. < 0.1' --cold-pods 1m,10
}

test_a_warm_up_saves_the_good_release_and_stops_the_slow_one() {
    canary 10
    rolled_back '. < 0.02' --cold-pods 1m,10 --set warm-up=1m
    rolled_back '. == 1' --slowdown 10 --set warm-up=1m
}

test_convert_names_the_warm_up_for_an_initial_delay() {
    sed 's/^\( *\)successCondition:/\1initialDelay: 1h\n&/' "$root/docs/migrate/rollout.yaml" >rollout.yaml
    exits 1 "$coalmine" convert rollout.yaml
    says 'add the annotation coalmine.dev/warm-up'
}

test_a_wrong_value_is_explained() {
    canary 10
    exits 2 "$coalmine" simulate canary.yaml --cold-pods 1m
    says 'such as 1m,10'
    exits 2 "$coalmine" sweep canary.yaml --cold-pods 1m,0.5
}

run_cases
