#!/usr/bin/env bash
# The advice of the what-if commands holds for the Canary as it is written, and as it runs.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

steps='stepWeight: 10, maxWeight: 50' bound='analysis.metrics[0].thresholdRange.min'
canary() { # ANALYSIS [JUDGE]
    cat >c.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: test, annotations: {${2:+coalmine.dev/judge.$2}}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 3, $1,
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}},
      {name: request-duration, interval: 1m, thresholdRange: {max: 500}}]}
END
}
# A gateway keeps its series, so its windows are exact as long as the bound allows one error.
behind_a_gateway() { sed -i 's/provider: istio/provider: contour/' c.yaml; }
hey() { echo "hey $1 http://shop-canary.test/"; }
load() { # OPTIONS [TYPE]
    echo "webhooks: [{name: load, type: ${2-rollout}, url: 'http://tester.test/', metadata: {cmd: '$(hey "$1")'}}]"
}
template() { # NAME QUERY
    echo "---
{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: $1, namespace: test},
  spec: {provider: {type: prometheus, address: 'http://prometheus:9090'}, query: '$2'}}"
}
share() { # MATCHER
    local all='http_requests_total{namespace="test",app="{{ target }}"'
    echo "100 * sum(rate($all,$1}[1m])) / sum(rate($all}[1m]))"
}
sweep() { exits 0 "$coalmine" sweep c.yaml --runs 1000 "$@"; }
holds() { jq -e "$1" "$out" >/dev/null || fail "not true: $1"$'\n'"$(cat "$out")"; }
tells() { # TEXT: it may be wrapped
    sed 's/^# //' "$out" | tr -s ' \n' ' ' | grep -qF -- "$1" || fail "expected '$1' in: $(cat "$out")"
}

test_the_written_bound_defines_a_bad_release() {
    canary "$steps"
    sweep --rps 100 --set "$bound=90,99,99.95" --db s.db
    grep -xF "1. $bound=99 (current)" "$out"
    tells 'a bad release has more than 1% errors, or request-duration above 500 ms'
    equals "$(sqlite3 s.db 'SELECT DISTINCT error_rate, release FROM sweep_cells ORDER BY 1' | xargs)" '0.001|healthy 0.05|bad'
    exits 0 "$coalmine" report s.db -o s.html
    grep -q 'Most accurate of 3 settings: [^ ]*min 99<' s.html
    grep -q 'more than 1% errors' s.html
    equals "$(sqlite3 s.db 'SELECT settings FROM sweep_ranking WHERE rank = 1')" "{\"$bound\":99}"
    sweep --rps 100 --errors 0 --latency 900ms --set 'analysis.metrics[1].thresholdRange.max=500,5000' -o json
    holds '[.cells[].release] == ["bad", "bad"]'
}
test_no_bound_is_recommended_by_releases_of_one_side() {
    canary "$steps"
    sweep --rps 100 --errors 0.1%,0.5% --set "$bound=99,90" --db s.db
    says 'No setting is recommended: all simulated releases are healthy'
    does_not_say "1. $bound"
    exits 0 "$coalmine" report s.db -o s.html
    grep -q 'No setting is recommended' s.html
    exits 1 grep -c '(most accurate)\|ranked by accuracy' s.html
    equals "$(sqlite3 s.db 'SELECT count(*), count(rank) FROM sweep_ranking')" '2|0'
    sweep --rps 100 --errors 0.1% --set analysis.threshold=2,3
    says 'Most accurate of 2 settings'
}
test_errors_do_not_rank_a_latency_bound() {
    canary "$steps"
    sweep --rps 20 --latency 100ms,450ms --set 'analysis.metrics[1].thresholdRange.max=500,5000' --db s.db
    tells 'No setting is recommended: all simulated releases have the same latency'
    equals "$(sqlite3 s.db 'SELECT count(*), count(rank) FROM sweep_ranking')" '2|0'
    exits 0 "$coalmine" report s.db -o s.html
    grep -q 'No setting is recommended: all simulated releases have the same latency' s.html
}
test_errors_at_the_bound_are_healthy() {
    canary "$steps"
    sed -i 's/min: 99/&.9/' c.yaml
    sweep --rps 20 --errors 0.1%,0.11% -o json
    holds '[.cells[].release] == ["healthy", "bad"]'
}
test_a_statistical_test_keeps_its_bound() {
    canary "$steps" 'request-success-rate: anytime'
    sed -i 's/min: 99/min: 95/' c.yaml
    sweep --rps 50 --errors 2%,10% -o json
    holds '.cells[0] | .release == "healthy" and .rollback.p < 0.05'
}

test_only_mirror_weight_of_the_requests_is_copied() {
    canary 'iterations: 5, mirror: true, mirrorWeight: 20'
    # An independent Monte Carlo loses 31% with exact windows, and 20% with the rate() of a new pod.
    for amplitude in 0 0.001; do # --diurnal draws the requests without tables
        sweep --rps 8 --errors 0.5% --diurnal $amplitude --comply counted-requests --scrape-interval 0 -o json
        holds '.cells[0].rollback.p | . > 0.26 and . < 0.36'
        sweep --rps 8 --errors 0.5% --diurnal $amplitude --comply counted-requests -o json
        holds '.cells[0].rollback.p | . > 0.15 and . < 0.25'
    done
    exits 0 "$coalmine" explain c.yaml
    says '20% of the traffic mirrored'
    canary 'iterations: 5, mirror: true, mirrorWeight: 10' 'request-success-rate: threshold min-samples=200'
    exits 1 "$coalmine" test c.yaml --rps 0.5 # the wait and the deadline bring 75 requests
    exits 0 "$coalmine" test c.yaml --rps 10
}
test_a_history_is_mirrored_by_the_weight_too() {
    canary 'iterations: 5, mirror: true, mirrorWeight: 1' 'request-success-rate: threshold min-samples=2000'
    exits 0 "$coalmine" audit c.yaml --rps 50 --since 2d --runs 100 -o json
    holds '.canaries[0].falseRollbacks.p == 1'
}
test_a_load_test_starts_the_clock_of_a_fault() {
    canary "iterations: 10, $(load '-z 1m -q 10 -c 2')"
    sweep --rps 20 --errors 10% --onset 3m -o json
    holds '.cells[0].rollback.p == 1'
    sweep --rps 20 --errors 0 --warm-up 20s,0.05 -o json
    holds '.cells[0].rollback.p == 0'
}
test_explain_waits_for_the_second_sample_of_mann_whitney() {
    canary "$steps" 'request-duration: mann-whitney'
    exits 0 "$coalmine" explain c.yaml -o json
    holds '.[0] | .promoted and .tookMs == 9 * 60000' # as the operator does
    sed -i 's/duration, interval: 1m/duration, interval: 15m/' c.yaml # the deadline comes first, twice
    "$coalmine" explain c.yaml >"$out" || equals $? 1
    says 'never promoted'
    does_not_say ' -3m'
}
test_prove_counts_the_check_that_starts_the_load() {
    canary "iterations: 5, $(load '-z 1m -q 10 -c 2')"
    exits 0 "$coalmine" simulate c.yaml
    says 'Succeeded at 10m'
    exits 0 "$coalmine" prove c.yaml --no-stories --mishaps 0
    says '10m without waiting for requests'
    sed -i 's/threshold: 3/threshold: 1/' c.yaml
    exits 0 "$coalmine" prove c.yaml --no-stories --mishaps 0 --done-within 10m # a built-in metric waits for its first value
    sed -i 's/metrics: .*/metrics: [/; s/name: request-duration/name: own, templateRef: {name: own}/' c.yaml
    template own "$(share 'code=~"5.."')" >t.yaml
    exits 0 "$coalmine" prove c.yaml t.yaml --no-stories --mishaps 0 --done-within 10m # and so does a template
    exits 4 "$coalmine" prove c.yaml t.yaml --no-stories --mishaps 0 --done-within 9m --profile flagger-1.44
    says 'its first check comes before the load test'
    template own 'max(container_memory_working_set_bytes{container="{{ target }}"}) / 1e6' >t.yaml
    exits 0 "$coalmine" prove c.yaml t.yaml --no-stories --mishaps 0 --done-within 9m
}
test_prove_doubts_its_time_only_for_a_long_min_ready_seconds() {
    canary "$steps"
    echo '{apiVersion: apps/v1, kind: Deployment, metadata: {name: shop, namespace: test}, spec: {replicas: 4, minReadySeconds: 10,
  selector: {matchLabels: {app: shop}}, template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: a, image: a}]}}}}' >d.yaml
    exits 0 "$coalmine" prove c.yaml d.yaml --no-stories --mishaps 0 --done-within 8m
    sed -i 's/Seconds: 10/Seconds: 40/' d.yaml # two waves of two pods outlast the interval
    exits 4 "$coalmine" prove c.yaml d.yaml --no-stories --mishaps 0 --done-within 8m
    says 'and up to 1m more for 4 pods (minReadySeconds)'
}
set_is_like_the_edit() { # SET SED
    local figures='.cells[0] | [.rollback.count, .canaryRequests]' before with_set
    sweep --rps 5 --errors 0.5% -o json
    before=$(jq -c "$figures" "$out")
    sweep --rps 5 --errors 0.5% -o json --set "$1"
    with_set=$(jq -c "$figures" "$out")
    sed -i "$2" c.yaml
    sweep --rps 5 --errors 0.5% -o json
    holds "$figures | . == $with_set and . != $before"
}
test_set_changes_a_load_test_a_cookie_and_a_query() {
    canary "iterations: 10, $(load '-z 1m -q 10 -c 2')"
    set_is_like_the_edit "analysis.webhooks[0].metadata.cmd=$(hey '-z 1m -q 1 -c 1')" 's/-q 10 -c 2/-q 1 -c 1/'
    exits 3 "$coalmine" sweep c.yaml --set "analysis.webhooks[0].metadata.cmd=$(hey '-z 1m')"
    tells 'its command sets no rate'
    canary "$steps"
    set_is_like_the_edit analysis.sessionAffinity.cookieName=c 's/threshold: 3/&, sessionAffinity: {cookieName: c}/'
    sed -i 's/name: request-success-rate/name: own, templateRef: {name: short}/' c.yaml
    template short "$(share 'code!~"5.."')" >>c.yaml
    template long "$(share 'code!~"5.."' | sed s/1m/5m/g)" >>c.yaml
    set_is_like_the_edit 'analysis.metrics[0].templateRef.name=long' 's/{name: short}/{name: long}/'
}
test_the_capacity_at_worst_is_that_of_the_worst_release() {
    local worst options=(--rps 100 --errors 0.1% --pods 8..30 --pod-rps 10 --pod-load 0.9 --pod-start 2m --scale-down-after 1m --diurnal 0.9 --start any)
    canary "$steps"
    sweep "${options[@]}" -o json
    worst=$(jq '.cells[0].capacity.leastWorst * 100 | round' "$out")
    sweep "${options[@]}"
    says "serve $worst% of its load at worst"
}

tune() { exits "$1" "$coalmine" tune c.yaml --rps 5 --errors 0.5% --runs 2000 "${@:2}"; } # CODE [OPTION]...
test_tune_advises_only_what_holds_with_scrapes() {
    canary "iterations: 5, $(load '-z 1h -q 2 -c 1' pre-rollout)"
    behind_a_gateway
    tune 1 --comply counted-requests --set analysis.threshold=5
    tells 'only with exact windows'
    tune 0 --comply counted-requests --set analysis.threshold=5,12 --give-up two-percent-errors --give-up slow-3x -o json
    holds '.patch.spec.analysis.threshold == 12'
    sweep --comply counted-requests --rps 5 --errors 0.5% --set analysis.threshold=12 --scrape-interval 15s --seed 2 -o json
    holds '.cells[0].rollback.p <= 0.01'
}
test_scrapes_are_no_reason_to_lose_protection() {
    canary "iterations: 5, $(load '-z 10s -q 10 -c 2')"
    tune 1 --comply counted-requests --set analysis.interval=15s,1m --set analysis.threshold=8
    tells 'misses late-errors'
}
test_tune_confirms_that_nothing_must_change() {
    canary "iterations: 5, $(load '-z 1h -q 2 -c 1' pre-rollout)"
    behind_a_gateway
    sed -i 's/threshold: 3/threshold: 5/' c.yaml
    tune 0 --comply counted-requests
    tells 'The Canary misses the objective now: with a scrape every 15s'
    does_not_say 'change nothing'
    tune 0 --comply counted-requests --load-rps 100
    says 'change nothing'
    tells 'Also checked: with a scrape every 15s'
}
test_sweep_says_when_scrapes_change_its_figures() {
    canary "$steps"
    behind_a_gateway
    sweep --comply counted-requests --rps 20 --errors 0.5% --scrape-interval 15s
    does_not_say 'With --scrape-interval'
    scraped="$(grep -o 'rolls back [0-9.]*%' "$out" | cut -d' ' -f3) false rollbacks"
    sweep --comply counted-requests --rps 20 --errors 0.5%
    says "With --scrape-interval 15s, it has $scraped"
    sweep --comply counted-requests --rps 500 --errors 0.1%
    does_not_say 'With --scrape-interval'
}
test_mutate_names_the_saved_errors_that_it_ignores() {
    canary "$steps"
    echo '{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: shop, namespace: test},
  spec: {requests: 50, errors: 0.9%, series: [{name: istio_requests_total, labels: {response_code: []}}]}}' >s.yaml
    exits 0 "$coalmine" mutate c.yaml s.yaml --runs 200
    says 'add --base-error-rate 0.9%'
    "$coalmine" mutate c.yaml s.yaml --runs 200 --base-error-rate 0.9% -o json >"$out" || equals $? 1
    holds '.healthy.p < 0.8'
    does_not_say 'add --base-error-rate'
}

test_a_dropped_value_gets_a_warning() {
    canary "$steps"
    sweep --rps 1 --rps 100 -o json
    grep -q 'warning: --rps is given with different values' "$err"
    holds '.cells[0].rps == 100'
    sweep --rps 100 --rps 100 --set analysis.threshold=2 --set analysis.interval=2m
    does_not_say warning
    exits 0 "$coalmine" tune c.yaml --rps 100 --runs 500 --errors 0.1%,0.9%
    grep -q 'warning: only the first rate of --errors' "$err"
}
test_a_lone_one_as_a_rate_gets_a_warning() {
    canary "$steps"
    exits 0 "$coalmine" mutate c.yaml --runs 100 --miss 1
    grep -q 'warning: --miss 1 means 100%' "$err"
    for command in tune audit; do
        exits 0 "$coalmine" $command c.yaml --rps 100 --runs 100 --max-false-rollbacks 1 --catch 1@90%
        equals "$(grep -c '1 means 100%' "$err")" 2
    done
    exits 0 "$coalmine" audit c.yaml --rps 100 --runs 100 --max-false-rollbacks 100% --catch 100%@1
    does_not_say warning
}
test_a_name_that_fits_several_canaries_names_the_others() {
    canary "$steps"
    sed 's/namespace: test/namespace: prod/' c.yaml >prod.yaml
    sweep prod.yaml --rps 100 --name shop
    grep -qF 'takes test/shop (c.yaml), and not prod/shop (prod.yaml)' "$err"
    sweep prod.yaml --rps 100 --name shop -n prod
    says 'prod/shop, worst case'
    does_not_say warning
}
test_a_named_canary_keeps_the_errors_of_its_template() {
    canary "$steps"
    template broken "$(share 'code!~"5.."')" | sed 's|http://||' >t.yaml
    exits 0 "$coalmine" test c.yaml t.yaml --name shop
    sed -i 's/name: request-success-rate/name: own, templateRef: {name: broken}/' c.yaml
    exits 3 "$coalmine" test c.yaml t.yaml --name shop
    says 't.yaml:3:'
}

run_cases
