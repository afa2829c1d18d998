#!/usr/bin/env bash
# What the CLI and the dashboard say about a restart and a retry after an abort.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/playground.sh"
playground_start web older
for name in web older; do
    deploy $name shop:2
    exits 0 "$coalmine" abort $name --wait
done

stamp() { # NAME JSON
    merge "apis/apps/v1/namespaces/default/deployments/$1" "{\"spec\": {\"template\": {\"metadata\": {\"annotations\": {\"kubectl.kubernetes.io/restartedAt\": $2}}}}}"
}
in_sync_is() { # REASON
    canary_of web | jq -e --arg reason "$1" 'any(.status.conditions[]; .type == "InSync" and .reason == $reason)' >/dev/null
}
offers_retry() { # true or false
    local address
    rm -f address
    "$coalmine" ui --port 0 >address &
    dashboard=$!
    trap 'kill "$dashboard"' EXIT
    until_true test -s address
    address=$(<address)
    until_true curl -sf -o "$out" -H "Coalmine-Key: ${address#*key=}" "${address%#*}api/v1/rollouts/default/web"
    equals "$(jq 'any(.actions[]; .action == "retry")' "$out")" "$1"
}

test_1_a_restart_is_rejected_and_status_advises_a_revert() {
    stamp web '"2026-03-01T03:00:00Z"'
    exits 1 "$coalmine" status web --wait
    says 'nothing was restarted'
    exits 0 "$coalmine" status web
    says 'a rotated Secret has not reached production'
    says 'revert your manifest, and then restart'
    exits 1 "$coalmine" promote web
    says 'run coalmine retry'
    offers_retry true
}

test_2_retry_is_refused_after_a_deploy() {
    exits 0 "$coalmine" pause web --wait
    deploy web shop:3
    until_true in_sync_is Pending
    exits 1 "$coalmine" retry web
    says 'no longer has the failed version'
    offers_retry false
}

test_3_retry_is_refused_after_a_revert() {
    stamp web null
    deploy web shop:1
    until_true in_sync_is Reverted
    exits 1 "$coalmine" retry web
    says 'no longer has the failed version'
    offers_retry false
}

test_4_an_abort_that_an_older_operator_stored_holds_too() {
    kill "$operator"
    until_true grep -q 'Shutting down' "$work/operator.log"
    merge apis/flagger.app/v1beta1/namespaces/default/canaries/older/status \
        "$(canary_of older | jq '{status} | .status.conditions[].message |= sub(",\"unstamped\":\"[^\"]*\""; "")')"
    exits 0 canary_of older
    does_not_say unstamped
    stamp older '"2026-03-01T03:00:00Z"'
    "$coalmine" operator --port 0 2>log &
    successor=$!
    trap 'kill "$successor"' EXIT
    exits 1 "$coalmine" status older --wait
    says 'nothing was restarted'
}

run_cases
