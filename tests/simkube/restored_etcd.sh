#!/usr/bin/env bash
# After a restore of etcd, the operator restarts within its process, with its flight record and its dashboard.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/playground.sh"

playground_start shop
cluster=${started[0]}
kill "$operator"
wait "$operator"
"$coalmine" operator --port 0 --record "$work/flight.db" --ui-address 127.0.0.1:0 2>"$work/operator.log" &
operator=$!
started+=("$operator")

dashboard() {
    local port
    port=$(sed -n 's/^the page for people is on port //p' "$work/operator.log" | tail -n 1)
    curl -sf -H 'Coalmine-Key: with-the-page' "http://127.0.0.1:$port/api/v1/rollouts/default/shop"
}
dashboard_shows() { dashboard | jq -e --arg phase "$1" '.phase == $phase'; } # PHASE
record_has() { dashboard | jq -e --arg image "$1" 'any(.past[]; .change | endswith($image))'; } # IMAGE
starts() { [ "$(grep -c '^the page for people' "$work/operator.log")" = "$1" ]; } # COUNT

for i in $(seq 40); do
    edit_canary shop '{"metadata": {"labels": {"edit": "'"$i"'"}}}'
done
deploy shop shop:2
until_true record_has shop:2 || fail "no release: $(tail "$work/operator.log")"

# A new cluster on the same port has the first objects again, and a lower revision.
kill "$cluster"
wait "$cluster"
port=${api##*:}
"$coalmine" cluster --port "${port%/}" --apply "$root/crds" --apply "$work/objects.yaml" >/dev/null 2>"$work/cluster.log" &
started+=($!)

test_1_the_operator_starts_afresh() {
    WITHIN=180 until_true starts 2
    grep -q 'state went back' "$work/operator.log"
    until_true dashboard_shows Initialized
    deploy shop shop:3
    until_true dashboard_shows Progressing
    starts 2
}

test_2_one_record_has_both_lives() {
    until_true record_has shop:3
    exits 1 "$coalmine" replay "$work/flight.db" # the restore leaves a gap
    says 'all decisions identical'
    equals "$(grep -c 'New revision detected!' "$out")" 2
    exits 0 "$coalmine" replay --verify "$work/flight.db"
}

run_cases
