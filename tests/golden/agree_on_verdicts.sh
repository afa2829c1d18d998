#!/usr/bin/env bash
# One Canary gets one answer from every verb.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

rate='{name: request-success-rate, thresholdRange: {min: 99}}'
with_rate=(--comply counted-requests) # the built-in metrics then use rate(), and an early empty answer fails
canary() { # ANALYSIS [ANNOTATIONS]
    cat <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: prod, annotations: {${2-}}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 8080}
  analysis: {interval: 1m, threshold: 3, $1}
END
}
load() { echo "{name: ${2-load}, url: 'http://loadtester.tools/', metadata: {cmd: '$1'}}"; }
blue_green() { canary "iterations: 5, metrics: [$rate], webhooks: [$1]"; }

test_a_load_that_misses_the_new_version_fails_everywhere() {
    local command
    for command in 'hey -z 1m -q 10 -c 2 http://'{shop.prod:8080,shop-primary.prod:8080,cart.prod,shop-canary.prod:81,shop-canary:8080}/ \
        'hey -z 1m http://shop.prod.svc.cluster.local:8080/'; do
        blue_green "$(load "$command")" >c.yaml
        exits 1 "$coalmine" test c.yaml
        says 'webhook load sends its load elsewhere'
        exits 1 "$coalmine" check --fail-on warning c.yaml
        equals "$(grep -c 'CM5[12][189]' "$out")" 1
        exits 1 "$coalmine" mutate c.yaml --runs 20
        exits 0 "$coalmine" simulate c.yaml --errors 0%
        says 'prod/shop: Failed'
    done
}

test_a_load_that_may_arrive_is_no_failure() {
    local hooks astray
    astray=$(load 'hey -z 1m -q 10 -c 2 http://shop.prod:8080/' other)
    for hooks in "$(load 'hey -z 1m -q 10 -c 2 http://shop-canary.prod:8080/'), $astray" "$(load 'hey -z 1m http://shop-canary.prod:8080/')"; do
        blue_green "$hooks" >c.yaml
        exits 0 "$coalmine" test --require-expect c.yaml
        says 'promotes a healthy release; stops'
        exits 0 "$coalmine" check --fail-on warning c.yaml
        exits 0 "$coalmine" simulate c.yaml --errors 0%
        says 'prod/shop: Succeeded'
    done
    for hooks in '' "$(load 'hey -z 1m -q 10 -c 2 https://preview.example.com/')" "$(load 'curl http://shop-canary.prod:8080/'), $astray"; do
        blue_green "$hooks" >c.yaml
        exits 0 "$coalmine" test c.yaml
        says 'promotes a healthy release if something sends it requests'
        exits 0 "$coalmine" check c.yaml
        does_not_say CM521
    done
}

test_an_error_beside_the_policy_blocks_no_answer() {
    local verb
    canary "stepWeights: [20, 50], metrics: [$rate]" | sed 's/^  service/  autoscalerRef: {apiVersion: autoscaling\/v2, kind: HorizontalPodAutoscaler, name: shop}\n&/' >c.yaml
    echo '{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: shop, namespace: prod},
        spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}}}' >hpa.yaml
    for verb in test simulate explain 'prove --no-stories' {sweep,mutate,tune}' --runs 20'; do
        # shellcheck disable=SC2086 # the verb has options
        exits 3 "$coalmine" $verb .
        says CM702
        grep -q 'healthy\|Succeeded\|promote\|minimum duration' "$out" || fail "$verb does not answer"
    done
}

duration() { echo "{name: request-duration, thresholdRange: {max: $1}}"; }
steps() { canary "stepWeights: [20, 50], metrics: [$1]" "${2-}"; }

test_an_assumed_latency_lies_within_the_bound() {
    local verb bound
    for bound in 10 100 250; do
        steps "$rate, $(duration $bound)" >c.yaml
        sed 's/min: 99/min: 99.1/' c.yaml >old.yaml
        for verb in simulate 'simulate --errors 0.1%' test {sweep,mutate,tune}' --runs 500' 'diff --runs 100 old.yaml'; do
            # shellcheck disable=SC2086 # the verb has options
            exits 0 "$coalmine" $verb c.yaml
            sed -zi 's/\n# / /g' "$out" # tune wraps its comments
            says "and p99 $((bound * 4 / 10))ms (assumed; your real latency may exceed the bound)"
            says 'req/s (default)'
            does_not_say 'Failed'
        done
    done
}

test_options_come_before_the_measurement() {
    local verb
    steps "$rate, $(duration 500)" >c.yaml
    echo '{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: shop}, spec: {requests: 30, latency: {p50: 200ms, p99: 900ms}, series: []}}' >s.yaml
    for verb in simulate {sweep,mutate,tune}' --runs 500'; do
        # shellcheck disable=SC2086 # the verb has options
        exits 0 "$coalmine" $verb c.yaml s.yaml --rps 40 --latency 60ms,150ms
        sed -zi 's/\n# / /g' "$out" # tune wraps its comments
        says 'healthy service: 40 req/s (--rps); latency p50 60ms and p99 150ms (--latency)'
    done
    exits 1 "$coalmine" test c.yaml s.yaml
    says 'healthy service: 30 req/s (s.yaml); latency p50 200ms and p99 900ms (s.yaml)'
    exits 1 "$coalmine" mutate c.yaml s.yaml --runs 50
    exits 0 "$coalmine" simulate c.yaml s.yaml
    says 'prod/shop: Failed'
}

test_a_query_in_doubt_earns_no_verdict() {
    local pods='container_id=~"/k8s/prod/shop-[b-z2-9]+-[a-z0-9]+/.*"'
    steps "{name: errors, thresholdRange: {max: 1}, query: '100 * (sum(rate(requests_total{$pods, code=~\"5..\"}[1m])) or vector(0)) / sum(rate(requests_total{$pods}[1m]))'}" >c.yaml
    exits 1 "$coalmine" test c.yaml
    says 'not tested'
    exits 0 "$coalmine" simulate c.yaml --errors 50%
    tail -n 1 "$out" | grep -q '^? prod/shop: not known'
    exits 3 "$coalmine" mutate c.yaml --runs 50
    does_not_say caught
    exits 0 "$coalmine" mutate c.yaml --runs 50 --metric errors=error-rate --must half-errors
}

sweeps() { "$coalmine" sweep c.yaml --runs 40 -o json "$@" | jq -c '[.cells[].rollback.p]'; } # OPTION...: the shares that are rolled back
to_canary=$(load 'hey -z 1m -q 10 -c 2 http://shop-canary.prod:8080/')

test_a_load_to_the_public_host_misses_unless_it_is_mirrored_or_matched() {
    local command strategy
    public() { canary "iterations: 5, $2 metrics: [$rate], webhooks: [$(load "$1")]" | sed 's/port: 8080/&, hosts: [shop.example.com], gateways: [edge\/public]/' >c.yaml; }
    for command in 'hey -z 1m -q 10 https://'{shop.example.com,SHOP.example.com:443}/ 'hey -z 1m -host shop.example.com http://gateway.edge/' \
        'wrk -d 1m -H "Host: shop.example.com" http://10.0.0.1/'; do
        public "$command" ''
        exits 1 "$coalmine" test c.yaml
        says 'webhook load sends its load elsewhere'
        exits 1 "$coalmine" check --fail-on warning c.yaml
        says CM521
    done
    for strategy in 'mirror: true,' 'match: [{headers: {x-beta: {exact: "yes"}}}],'; do
        public 'hey -z 1m -q 10 -H "x-beta: yes" https://shop.example.com/' "$strategy"
        exits 0 "$coalmine" test --require-expect c.yaml
    done
    for command in 'hey -z 1m -q 10 https://'{preview.shop.example.com,shop.example.com.test}/ \
        'hey -z 1m -q 10 -host shop.example.com http://shop-canary.prod:8080/'; do
        public "$command" ''
        exits 0 "$coalmine" test c.yaml
    done
}

test_a_load_test_begins_with_the_first_check() {
    blue_green "$to_canary" >c.yaml
    equals "$(sweeps --rps 5 --errors 0 --set analysis.threshold=1,2)" '[0,0]' # a count waits for its first value
    equals "$(sweeps "${with_rate[@]}" --rps 5 --errors 0 --set analysis.threshold=1,2)" '[1,0]'
    equals "$(sweeps "${with_rate[@]}" --rps 5 --errors 0 --set analysis.threshold=1,2 --load-rps 50)" '[1,0]'
    blue_green "$(load 'hey -z 20s -q 10 -c 2 http://shop-canary.prod:8080/')" | sed 's/min: 99}/&, interval: 30s/' >c.yaml
    exits 1 "$coalmine" test c.yaml "${with_rate[@]}" # the window begins 10s after the load has ended
    equals "$(sweeps "${with_rate[@]}" --rps 5 --errors 0)" '[1]'
}

test_every_command_reads_the_configuration() {
    local verb
    steps "$rate" >c.yaml
    sed 's/min: 99/min: 99.1/' c.yaml >old.yaml
    printf 'scrapeInterval: 1m\nrps: 30\n' >.coalmine.yaml
    for verb in simulate test {sweep,mutate}' --runs 40' 'tune --runs 40 --set analysis.threshold=3' 'diff --runs 40 -o text old.yaml'; do
        # shellcheck disable=SC2086 # the verb has options
        "$coalmine" $verb c.yaml >"$out" 2>"$err" || true
        says 'healthy service: 30 req/s (.coalmine.yaml)'
        says 'scrape interval 1m (.coalmine.yaml)'
    done
    equals "$(sweeps --errors 0 "${with_rate[@]}") $(sweeps --errors 0 "${with_rate[@]}" --scrape-interval 15s)" '[1] [0]' # a window of 1m holds one scrape
    exits 0 "$coalmine" audit c.yaml "${with_rate[@]}" --runs 100 --since 2d
    says '100%, mostly from a window under two scrapes'
    exits 0 "$coalmine" test c.yaml "${with_rate[@]}" --rps 7 --scrape-interval 15s
    says '7 req/s (--rps)'
    echo '{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: shop}, spec: {requests: 80, series: []}}' >s.yaml
    exits 0 "$coalmine" simulate c.yaml s.yaml
    says '80 req/s (s.yaml)'
}

test_a_scenario_keeps_its_own_traffic_but_takes_the_scrape_interval() {
    printf 'canary: {analysis: {interval: 1m, stepWeights: [50], metrics: [%s]}}\nmodel: {requests: 50}\nexpect: {phase: Succeeded}\n' "$rate" >s.yaml
    exits 0 "$coalmine" test s.yaml --rps 5
    says '--rps does not apply to a scenario'
    echo 'scrapeInterval: 1m' >.coalmine.yaml
    exits 0 "$coalmine" simulate s.yaml "${with_rate[@]}"
    says '(rolled back)'
    exits 1 "$coalmine" test s.yaml "${with_rate[@]}"
}

test_an_option_without_effect_is_named() {
    local option
    steps "$rate" >c.yaml
    for option in pod-load=0.5 pod-start=1m scale-down-after=1m match-percent=5 gate-closed=1m; do
        exits 0 "$coalmine" sweep c.yaml --runs 1 --rps 5 --$option
        says "--${option%=*} has no effect without"
    done
}

test_errors_are_written_alike_for_simulate_and_sweep() {
    local verb
    steps "$rate" >c.yaml
    same_output simulate '--errors 0.05' '--errors 5%'
    for verb in simulate 'sweep --runs 1'; do
        # shellcheck disable=SC2086 # the verb has options
        exits 0 "$coalmine" $verb c.yaml --errors 1
        says '--errors 1 means that all requests fail'
        # shellcheck disable=SC2086 # the verb has options
        exits 2 "$coalmine" $verb c.yaml --errors 5
    done
}

test_audit_blames_only_a_measured_latency() {
    steps "$rate, $(duration 100)" >c.yaml
    exits 0 "$coalmine" audit c.yaml --runs 200 --since 2d --max-false-rollbacks 10% --catch 50%
    does_not_say 'usual latency'
    exits 0 "$coalmine" audit c.yaml --runs 200 --since 2d --generate
    does_not_say 'usual latency'
    echo '{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: shop}, spec: {requests: 30, latency: {p50: 200ms, p99: 900ms}, series: []}}' >s.yaml
    exits 1 "$coalmine" audit c.yaml s.yaml --runs 100 --since 2d --max-false-rollbacks 10%
    says '100%, mostly from its usual latency'
}

test_tune_advises_nothing_that_test_fails() {
    local few=(--runs 40 --rps 50 --max-false-rollbacks 10% --catch 20%@90%)
    steps "$rate" >c.yaml
    exits 0 "$coalmine" tune c.yaml "${few[@]}" --max-duration 4m --give-up growing-errors -o json
    equals "$(jq '[.settings[].set["analysis.threshold"]] | min' "$out")" 2
    exits 0 "$coalmine" tune c.yaml "${few[@]}" --set analysis.threshold=1,2 -o json
    equals "$(jq .patch.spec.analysis.threshold "$out")" 1
    blue_green "$(load 'hey -z 1m -q 10 -c 2 http://shop.prod:8080/')" >c.yaml
    exits 1 "$coalmine" tune c.yaml "${few[@]}" --set analysis.threshold=2,3 --load-rps 20
    says 'coalmine test'
    does_not_say Recommended
}

test_a_stop_by_a_query_of_both_versions_is_not_known() {
    local all='namespace="prod"'
    steps "{name: errors, thresholdRange: {max: 1}, query: '100 * (sum(rate(requests_total{$all, code=~\"5..\"}[1m])) or vector(0)) / sum(rate(requests_total{$all}[1m]))'}" >c.yaml
    exits 1 "$coalmine" test c.yaml "${with_rate[@]}"
    says 'not tested'
    exits 0 "$coalmine" simulate c.yaml --errors 50%
    says '? prod/shop: not known: a cluster may promote it'
    exits 3 "$coalmine" mutate c.yaml --runs 40 --must half-errors -o json
    equals "$(jq '.faults[] | select(.fault == "half-errors").caught' "$out")" null
}

test_convert_asks_for_a_load_test() {
    steps "$rate" >c.yaml
    exits 1 "$coalmine" convert --provider kubernetes c.yaml
    says 'the Canary needs a load test'
    canary "stepWeights: [20, 50], metrics: [$rate], webhooks: [$to_canary]" >c.yaml
    exits 1 "$coalmine" convert --provider kubernetes c.yaml
    does_not_say 'needs a load test'
    exits 1 "$coalmine" convert "$root/docs/migrate/rollout.yaml"
    does_not_say 'needs a load test'
    sed '/^  strategy:/,/^---/{/^---/!d}' "$root/docs/migrate/rollout.yaml" |
        sed '0,/^spec:/s//&\n  strategy: {blueGreen: {activeService: shop, postPromotionAnalysis: {templates: [{templateName: success}], args: [{name: service, value: shop}]}}}/' >r.yaml
    exits 1 "$coalmine" convert r.yaml
    says 'the Canary needs a load test'
}

same_output() { # VERB OPTIONS OTHER-OPTIONS
    # shellcheck disable=SC2086 # options are words
    equals "$("$coalmine" $1 c.yaml $2 || echo "$2 fails")" "$("$coalmine" $1 c.yaml $3)"
}
test_old_option_names_keep_their_meanings() {
    steps "$rate, $(duration 500)" >c.yaml
    same_output simulate '--error-rate 0.05' '--errors 5%'
    same_output 'sweep --runs 50' '--error-rate 0.001,0.02' '--errors 0.1%,2%'
    same_output 'sweep --runs 50' '--scrape 30s' '--scrape-interval 30s'
    same_output 'sweep --runs 50' '--latency 80,240' '--latency 80ms,0.24s'
    same_output test '--scrape 5s' '--scrape-interval 5s'
    equals "$("$coalmine" sweep c.yaml --runs 50 --rps 20 --errors 0 --latency 501ms -o json | jq '.cells[0].promote.p')" 0
    equals "$("$coalmine" sweep c.yaml --runs 50 --rps 20 --errors 0 --latency 499ms -o json | jq '.cells[0].promote.p')" 1
}

first_line() { grep -v '^$\|^.\?prod/[a-z]*.\?: ' "$out" | head -n 1; } # after the edits
test_diff_leads_with_a_release_that_is_no_longer_stopped() {
    local refusals='{name: request-4xx-rate, thresholdRange: {max: 30}}' series='coalmine.dev/series: http_requests_total'
    mkdir old new
    steps "$rate, $refusals" "$series" >old/c.yaml
    sed 's/min: 99/min: 90/' old/c.yaml >new/c.yaml
    exits 1 "$coalmine" diff --exit-code --runs 200 old new
    equals "$(first_line)" '✗ **Worse:** a release in which 5% of requests fail is no longer stopped.'
    says '| 100% → **0%** |'
    sed 's/max: 30/max: 100/' old/c.yaml >new/c.yaml
    exits 1 "$coalmine" diff --exit-code --runs 200 old new -o text
    equals "$(first_line)" '✗ Worse: a version that answers only 404 is no longer stopped.'
    steps "$rate" "$series" >new/c.yaml
    sed 's/name: shop/name: cart/' old/c.yaml >old/a.yaml
    sed 's/20, 50/10, 20, 50/' old/a.yaml >new/a.yaml
    exits 1 "$coalmine" diff --exit-code --runs 200 old new
    head -n 1 "$out" | grep -q '^.prod/shop'
    equals "$(first_line)" '✗ **Worse:** a version that answers only 404 is no longer stopped.'
}

test_diff_tells_doubt_from_harm() {
    local edit
    canary "stepWeights: [20, 50], metrics: [$rate], webhooks: [$(load 'hey -z 1m -q 5 -c 2 http://shop-canary.prod:8080/')]" \
        'coalmine.dev/series: http_requests_total ignore.path=/healthz' >old.yaml
    for edit in s/healthz/readyz/ 's/canary.prod/&.svc.cluster.local/' 's/name: load/name: traffic/'; do
        sed "$edit" old.yaml >new.yaml
        exits 0 "$coalmine" diff --exit-code --runs 200 old.yaml new.yaml
        says '? It is not known whether the new policy exposes users more: the proof does not cover the change of'
        does_not_say ✗
        # A larger step is worse whatever the changed part answers.
        sed -i 's/20, 50/30, 50/' new.yaml
        exits 1 "$coalmine" diff --exit-code --runs 200 old.yaml new.yaml
        says '✗ **Worse:** at 20 req/s, a version with 5% errors fails'
    done
}

test_explain_advises_only_what_check_accepts() {
    steps "$rate" 'coalmine.dev/series: linkerd' >c.yaml
    exits 0 "$coalmine" explain c.yaml
    says 'add request-duration'
    steps "$rate, $(duration 500)" 'coalmine.dev/series: linkerd' >c.yaml
    exits 0 "$coalmine" check --fail-on warning c.yaml
    steps "$rate" 'coalmine.dev/series: http_requests_total' >c.yaml
    exits 0 "$coalmine" explain c.yaml
    says 'does not detect hung requests'
    does_not_say 'add request-duration'
}

test_cm213_counts_the_requests_that_a_release_gathers() {
    local judge=coalmine.dev/judge.request-success-rate
    steps "$rate" "$judge: threshold gather=100" >c.yaml
    exits 0 "$coalmine" check --rps 0.5 --fail-on warning c.yaml
    exits 1 "$coalmine" check --rps 0.05 --fail-on warning c.yaml
    says 'gather=100 needs 0.06 requests per second' # 100 in an hour, at half of the traffic
    steps "$rate" "$judge: threshold gather=50" >c.yaml
    exits 0 "$coalmine" check --rps 0.5 --fail-on warning c.yaml # one error fails no check, however few are gathered
}

run_cases
