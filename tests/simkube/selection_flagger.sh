#!/usr/bin/env bash
# The control commands for several Canaries, with an operator in the profile flagger-1.44, whose status has only Flagger's fields.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/playground.sh
. "$root/tests/support/playground.sh"
profile=flagger-1.44 playground_start config idle web

lists() { jq -c "[$1] | map(map(ltrimstr(\"default/\")))" "$out"; } # JQ: these lists of the report, without the namespace

test_1_a_canary_at_rest_does_not_fail_the_command() {
    deploy web shop:2
    merge api/v1/namespaces/default/configmaps/config '{"data": {"mode": "b"}}'
    exits 0 "$coalmine" abort --all -n default --wait -o json
    equals "$(lists '.sent, .unchanged, .refused')" '[["config","web"],["idle"],[]]'
    curl -sf "$api/api/v1/namespaces/default/events?fieldSelector=involvedObject.name=idle" >events
    equals "$(jq '[.items[] | select(.reason == "Command")] | length' events)" 0
    exits 1 "$coalmine" promote --all -n default --yes -o json
    does_not_say 'skips every check'
}

test_2_a_named_canary_at_rest_does_not_either() {
    deploy web shop:3
    exits 0 "$coalmine" abort idle web --wait -o json
    equals "$(lists '.sent, .unchanged, .refused')" '[["web"],["idle"],[]]'
    exits 1 "$coalmine" abort idle
}

test_3_a_pause_can_be_ended_although_the_status_does_not_show_it() {
    exits 0 "$coalmine" pause idle --wait
    exits 0 "$coalmine" resume idle --wait
    exits 1 "$coalmine" resume idle
    says 'is not paused'
    exits 0 "$coalmine" pause --all --wait
    exits 0 "$coalmine" resume --all --wait -o json
    equals "$(lists .sent)" '[["config","idle","web"]]'
    exits 1 "$coalmine" resume web
    says 'is not paused'
    exits 1 "$coalmine" resume --all
}

run_cases
