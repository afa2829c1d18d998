#!/usr/bin/env bash
# Twelve incidents of Amazon Science's PetShop data set (CC BY 4.0) are replayed from a real Prometheus, saved, and tested.
# The data is not part of this repository. Its index.csv has the chance of a rollback that a separate Monte Carlo program found.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
data=$(realpath -m "${PETSHOP:-$root/../shared/data/petshop}")
[ -f "$data/index.csv" ] || skip "no incidents in $data"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"

# samples NAME: each request of a five-minute row falls into one of its 20 scrapes, by a generator that is the same in every awk.
# Latency is linear between the row's percentiles. The last half hour, which is healthy, comes three times.
samples() {
    local file=$data/$1.csv
    { tail -n +2 "$file" && tail -n 6 "$file" && tail -n 6 "$file"; } |
        awk -F, -v name="$1" -v start="$(date -d "$(sed -n '2s/,.*//p' "$file")" +%s)" '
        BEGIN { bounds = split("25 50 100 250 500 1000 2500 5000 10000 +Inf", le, " "); split("0 0.5 0.9 0.95 0.99 1", q, " "); seed = 1 }
        {
            split(0 " " $4 " " $5 " " $6 " " $7 " " 2 * $7 - $6, ms, " ")
            for (i = 0; i < $2; i++) {
                seed = seed * 16807 % 2147483647
                scrape = 20 * (NR - 1) + 1 + int(20 * seed / 2147483647)
                rank = (i + 0.5) / $2
                for (k = 1; rank > q[k + 1];) k++
                took = ms[k] + (ms[k + 1] - ms[k]) * (rank - q[k]) / (q[k + 1] - q[k])
                count[i < $3 ? -1 : 0, scrape]++
                for (b = bounds; b == bounds || (b > 0 && took <= le[b]); b--) count[b, scrape]++
            }
        }
        END {
            who = "{reporter=\"destination\",destination_workload_namespace=\"shop\",destination_workload=\"" name "\","
            for (b = -1; b <= bounds; b++) {
                series = b > 0 ? "istio_request_duration_milliseconds_bucket" who "le=\"" le[b] : "istio_requests_total" who "response_code=\"" (b ? 500 : 200)
                for (n = scrape = 0; scrape <= 20 * NR; scrape++) printf "%s\"} %d %d\n", series, n += count[b, scrape], start + 15 * scrape
            }
        }'
}
incidents() { # CONDITION: the name and the time of each incident whose `chance` of a rollback, or `chance_with_load`, meets it
    awk -F, 'NR > 1 { chance = $6; chance_with_load = $7; sub(/\.csv/, "", $1); if ('"$1"') print $1, $4 }' "$data/index.csv"
}
{
    incidents 1 | while read -r name _; do samples "$name"; done
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"

# save NAME TIME [WEBHOOK]: writes the policy of index.csv and the incident to the folder NAME, and the replay to replay.json
save() {
    mkdir -p "$1/deploy"
    cat >"$1/deploy/canary.yaml" <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: $1, namespace: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 10
    maxWeight: 50
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
    webhooks: [${3-}]
END
    "$coalmine" audit "$1/deploy" --incident "$2" --prometheus "http://$address" --history "$work/history.db" --runs 400 -o json \
        --save "$1/tests/incident.yaml" >replay.json 2>said || [ $? = 1 ] || fail "$(cat replay.json said)"
    jq -r '.canaries[0] | "\(.rollback.p) \(.answer)"' replay.json
    cat said
}
replays() { # CONDITION: of the chance of a rollback
    jq -e ".canaries[0].rollback.p $1" replay.json >/dev/null
}
after_edit() { # EXIT NAME SED: of the incident's test
    sed -i.before "$3" "$2/deploy/canary.yaml"
    exits "$1" "$coalmine" test --require-expect "$2/tests/incident.yaml"
    mv "$2/deploy/canary.yaml.before" "$2/deploy/canary.yaml"
}

test_a_stopped_incident_fails_its_test_once_the_canary_is_loosened() {
    equals "$(incidents 'chance > 0.5' | wc -l)" 7
    while read -r name from; do
        save "$name" "$from"
        replays '> 0.5'
        exits 0 "$coalmine" test --require-expect "$name"
        [ -f "$name/tests/incident-healthy.yaml" ] || grep -q 'left out, because it fails' said
        after_edit 1 "$name" 's/min: 99/min: 80/; s/max: 500/max: 5000/'
        after_edit 1 "$name" 's/threshold: 5/threshold: 30/'
        after_edit 1 "$name" 's/stepWeight: 10/stepWeight: 20/'
        after_edit 0 "$name" 's/threshold: 5/threshold: 2/; s/stepWeight: 10/stepWeight: 5/; s/min: 99/min: 99.5/'
    done < <(incidents 'chance > 0.5')
}

test_a_promoted_incident_is_saved_as_a_failing_test() {
    equals "$(incidents 'chance < 0.5' | wc -l)" 5
    while read -r name from; do
        save "$name" "$from"
        replays '< 0.5'
        # A scenario has no chance, so it may stop an incident that the replay stops only sometimes.
        if replays '>= 0.05' && grep -q 'the test disagrees with the replay' said; then continue; fi
        grep -q 'a failing test' said
        exits 1 "$coalmine" test --require-expect "$name"
    done < <(incidents 'chance < 0.5')
}

test_a_load_test_stops_no_promoted_incident() {
    while read -r name from; do
        save "$name" "$from" "{name: load, url: 'http://tester/', metadata: {cmd: 'hey -z 1m -q 10 -c 2 http://$name-canary.shop/'}}"
        replays '< 0.05'
    done < <(incidents 'chance_with_load < 0.05')
}

run_cases
