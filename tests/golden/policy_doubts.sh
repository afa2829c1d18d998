#!/usr/bin/env bash
# What `test`, `check` and `sweep` say about a query: its mistakes, and what they cannot judge.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

new='pod=~"{{ pods }}"'
requests() { echo "sum(rate(${counter:-http_requests_total}{$1}[{{ interval }}]))"; }
errors() { echo "100 * ($(requests "$1, ${2:-code=~\"5..\"}") or vector(0)) / $(requests "$1")"; } # PODS [STATUS]
latency() { echo "histogram_quantile(0.99, sum by (le) (rate(http_request_seconds_bucket{$1}[1m])))"; }

policy() { # (NAME RANGE QUERY)...: writes app/canary.yaml, and app/NAME.yaml with the query in line 3
    local metrics=
    rm -rf app
    mkdir app
    while [ $# -gt 0 ]; do
        metrics+="{name: $1, interval: ${window:-1m}, thresholdRange: {$2}, templateRef: {name: $1}},"
        cat >"app/$1.yaml" <<END
{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: $1, namespace: prod},
 spec: {provider: {type: prometheus, address: "http://prometheus"},
  query: '$3'}}
END
        shift 3
    done
    cat >app/canary.yaml <<END
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: shop, namespace: prod}, spec: {provider: istio, service: {port: 80},
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}, analysis: {interval: 1m, threshold: 2, stepWeights: [10, 50], metrics: [$metrics]}}}
END
}
series() { # LABELS
    echo "{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: shop}, spec: {series: [{name: http_requests_total, labels: {$1}}]}}" >app/series.yaml
}
tested() { # CODE TEXT [OPTION]...
    exits "$1" "$coalmine" test app "${@:3}"
    says "$2"
}
finds() { # RULES: the findings about queries
    equals "$("$coalmine" check app -q -o json | jq -r '[.findings[].id | select(startswith("CM4"))] | unique | join(" ")')" "$1"
}

test_another_workload_is_not_judged_but_may_be_a_dependency() {
    policy errors 'max: 1' "$(errors 'pod=~"checkout-.*"')"
    tested 1 'pod=~"checkout-.*" selects neither version'
    says 'not tested'
    finds CM421
    exits 3 "$coalmine" sweep app --runs 5
    says 'metric errors is not modelled'
    policy theirs 'max: 1' "$(errors 'pod=~"checkout-.*"')" errors 'max: 1' "$(errors "$new")"
    tested 0 'stops 50% errors'
    finds ''
}
test_the_selector_of_the_deployment_removes_a_doubt() {
    policy errors 'max: 1' "$(errors 'app="store"')"
    tested 1 'app="store" may not single out the new version'
    echo '{apiVersion: apps/v1, kind: Deployment, metadata: {name: shop, namespace: prod},
      spec: {selector: {matchLabels: {app: store}}, template: {metadata: {labels: {app: store}}}}}' >app/deployment.yaml
    tested 0 'stops 50% errors'
}
deployment() { # SELECTOR OTHER_LABELS
    echo "{apiVersion: apps/v1, kind: Deployment, metadata: {name: shop, namespace: prod},
      spec: {selector: {matchLabels: {$1}}, template: {metadata: {labels: {$1, $2}}}}}" >app/deployment.yaml
}
test_a_label_that_the_primary_copies_is_doubted() {
    local matchers
    for matchers in 'app="shop"' 'destination_app="shop"' 'track="canary"' 'app="shop", track="canary"'; do
        policy errors 'max: 1' "$(errors "$matchers")"
        deployment 'app.kubernetes.io/name: shop' 'app: shop, track: canary'
        tested 1 "is a label that the primary's pods get too"
    done
    policy errors 'max: 1' "$(errors 'app_kubernetes_io_name="shop"')"
    deployment 'app.kubernetes.io/name: shop, app: shop' 'track: canary'
    tested 1 "is a label that the primary's pods get too"
    for matchers in 'app_kubernetes_io_name="shop"' "app=\"shop\", $new" 'version="v2"' 'app="shop", version="v2"'; do
        policy errors 'max: 1' "$(errors "$matchers")"
        deployment 'app.kubernetes.io/name: shop' 'app: shop, version: v2'
        tested 0 'stops 50% errors'
    done
    policy errors 'max: 1' "$(errors 'app="shop"')"
    deployment 'app.kubernetes.io/name: shop' 'app: shop'
    series 'app: [shop, shop-primary], code: []' # the scrape fills app from the other label
    tested 0 'stops 50% errors'
}
test_a_total_of_any_service_is_doubted() {
    local failures query
    failures="100 * ($(requests "$new, code=~\"5..\"") or vector(0))"
    policy errors 'max: 1' "$failures / $(requests 'namespace="prod"')"
    tested 1 'the total of http_requests_total may count other services too'
    for query in "$failures / $(requests 'pod=~"shop-.*"')" \
        "$(errors 'namespace="prod", pod!~".*-primary-.*"')" \
        "$(errors "$new") - $(errors 'namespace="prod"')"; do
        policy errors 'max: 1' "$query"
        tested 0 'stops 50% errors'
    done
    policy errors 'max: 1' "$failures / $(requests 'namespace="prod"')"
    sed -i s/prod/shop/g app/*.yaml
    tested 0 'stops 50% errors'
}
test_a_namespace_that_the_scrape_renamed_selects_nothing() {
    policy errors 'max: 1' "$(errors 'namespace="prod", ingress="shop", canary!=""')"
    series 'namespace: [ingress-nginx], exported_namespace: [prod], ingress: [shop], code: []'
    tested 1 'namespace="prod", which app/series.yaml does not list'
    series 'namespace: [staging], ingress: [shop], code: []'
    tested 0 'stops 50% errors'
    policy errors 'max: 1' "$(errors 'exported_namespace="prod", ingress="shop", canary!=""')"
    series 'namespace: [ingress-nginx], exported_namespace: [prod], ingress: [shop], code: []'
    tested 0 'stops 50% errors'
}
test_a_query_of_probes_is_doubted() {
    local matcher
    for matcher in 'path="/healthz"' 'path=~"/healthz|/actuator/.*"'; do
        policy errors 'max: 1' "$(errors "$new, $matcher")"
        tested 1 "$matcher selects only probes"
    done
    for matcher in 'path!="/healthz"' 'path=~"/healthz|/cart"' 'path="/health/plans"' 'endpoint="metrics"' 'metrics_path="/metrics"'; do
        policy errors 'max: 1' "$(errors "$new, $matcher")"
        tested 0 'stops 50% errors'
    done
    policy errors 'max: 1' "$(errors "$new")" probe-errors 'max: 1' "$(errors "$new, path=\"/healthz\"")"
    tested 0 'stops 50% errors'
}
loaded() { # STRATEGY COMMAND
    policy errors 'max: 1' "$(errors "$new, path!=\"/healthz\"")"
    sed -i "s|stepWeights: .10, 50.|$1, webhooks: [{name: load, url: 'http://tester.prod/', metadata: {cmd: '$2'}}]|" app/canary.yaml
}
test_a_load_test_of_a_probe_tests_nothing_in_blue_green() {
    local hey='hey -z 1m -q 10 -c 2 http://shop-canary.prod'
    loaded 'iterations: 5' "$hey/healthz"
    tested 1 'not tested, because its load test calls only a probe'
    loaded 'iterations: 5' "$hey"
    tested 0 'stops 50% errors'
    loaded 'iterations: 5' "$hey/healthz ; $hey/cart"
    tested 0 'stops 50% errors'
    loaded 'stepWeights: [10, 50]' "$hey/healthz"
    tested 0 'stops 50% errors'
}
test_a_doubt_does_not_hide_a_certain_mistake() {
    policy errors 'max: 1' "$(errors 'job="shop"' 'code=~"4.."')"
    tested 1 'app/errors.yaml:3: metric errors: code=~"4.." selects neither'
}
test_each_claim_has_its_own_doubt() {
    policy errors 'max: 1' 'workload:errors:ratio1m' latency 'max: 0.5' "$(latency "$new")"
    tested 1 'stops 10x latency; errors not evaluated, because metric errors'
    policy errors 'max: 1' "$(errors "$new")" latency 'max: 0.001' "$(latency "$new")" # no latency is assumed to be so low
    tested 0 'stops 50% errors and 5% errors; latency not evaluated'
}
test_a_failed_query_stops_nothing() {
    policy share 'max: 2' "sum by (code) (rate(http_requests_total{$new}[1m])) / sum by (code) (rate(http_requests_total{$new}[1m]))"
    tested 1 'errors not evaluated, because metric share cannot be read'
    finds CM419
}
test_listed_statuses_are_real() {
    policy success 'min: 99' "$(errors "$new" 'status="completed"')"
    tested 1 'not tested'
    series 'pod: [], status: [completed, failed]'
    tested 0 'stops 50% errors'
    policy errors 'max: 1' "$(errors "$new" 'status="5XX"')"
    series 'pod: [], status: [2XX, 5XX]'
    tested 0 'stops 50% errors'
    policy errors 'max: 1' "$(errors 'proxy="prod_shop-canary_80"' 'code="5xx"' | sed 's/ or vector(0)//')"
    tested 1 'or vector(0)) around the failures [CM409]'
    series 'proxy: [], code: [2xx, 5xx]'
    tested 0 'stops 50% errors'
}
test_an_unknown_word_for_success_is_not_judged() {
    policy errors 'max: 0.01' "($(requests "$new, status=\"failed\"") or vector(0)) / $(requests "$new, status=~\"paid|failed\"")"
    tested 1 'has a status that is not known'
}
test_a_namespace_is_foreign_only_if_the_files_name_another() {
    policy errors 'max: 1' "$(errors "$new, namespace=\"eu\"")"
    tested 1 "is not the Canary's namespace"
    sed -i 's/, namespace: prod//' app/*.yaml
    tested 0 'stops 50% errors'
    echo "{canary: {provider: istio, analysis: {stepWeight: 50, metrics: [{name: errors, interval: 1m, thresholdRange: {max: 1},
      query: '$(errors "$new, namespace=\"eu\"")'}]}}, model: {requests: 100}, expect: {phase: Succeeded}}" >short.yaml
    exits 0 "$coalmine" test short.yaml
}
test_each_run_evaluates_the_text_that_its_profile_sends() {
    policy success 'min: 99' "$(errors "$new" 'code="200"' | sed 's| / | # good\n\n  / |')"
    tested 0 'stops 50% errors'
    tested 1 '[CM417]' --profile flagger-1.44
    echo '{canary: {from: app, name: shop}, model: {requests: 100, versions: {v2: {errors: 50%}}},
      runs: [{profile: default, expect: {phase: Failed}}, {profile: flagger-1.44, expect: {phase: Succeeded}}]}' >both.yaml
    tested 0 '2 passed' both.yaml
}
test_istio_writes_numbers() {
    policy ratio 'max: 1' "$(counter=istio_requests_total errors 'destination_workload="shop"' 'response_code="5xx"')"
    tested 1 'promotes a release with 50% errors'
}
test_a_proxy_has_its_own_label_for_the_status() {
    policy errors 'max: 1' "$(counter=istio_requests_total errors 'destination_workload="shop"' 'status=~"5.."')"
    finds CM422
    tested 1 'write response_code [CM422]'
    policy errors 'max: 1' "$(counter=response_total errors "$new, direction=\"inbound\"")"
    finds CM422
    policy errors 'max: 1' "$(counter=response_total errors "$new")"
    finds ''
    tested 0 'stops 50% errors'
}
test_a_metric_for_refused_logins_need_not_see_errors() {
    policy auth-failures 'max: 5' "$(errors "$new" 'code=~"401|403"')"
    tested 1 'misses 50% errors'
}
test_scenarios_without_their_canary_say_once_that_the_four_releases_did_not_run() {
    policy errors 'max: 90' "$(errors "$new")"
    echo '{canary: {from: app, name: shop}, model: {requests: 100}, expect: {phase: Succeeded}}' | tee a.yaml >b.yaml
    tested 1 "2 passed, 1 failed" a.yaml b.yaml
    exits 0 "$coalmine" test a.yaml b.yaml
    equals "$(grep -c 'not with the built-in tests' "$out")" 1
    says "to run those too, pass the Canary's files"
}
test_a_scenario_hides_no_misspelt_name() {
    policy errors 'max: 1' "$(errors "$new")"
    echo '{canary: {from: app, name: shop}, model: {requests: 100}, expect: {phase: Succeeded}}' >a.yaml
    tested 0 '2 passed' a.yaml --require-expect --name prod/shop
    tested 3 'no Canary shpo in the files' a.yaml --require-expect --name shpo
}
test_a_scenario_hides_no_failure() {
    echo '{canary: {from: app, name: shop}, model: {requests: 100}, expect: {phase: Succeeded}}' >a.yaml
    policy errors 'max: 90' "$(errors "$new")"
    tested 1 'promotes a release with 50% errors' a.yaml
    does_not_say 'not with the built-in tests'
    exits 0 "$coalmine" test --require-expect a.yaml
    policy latency 'max: 0.5' "$(latency "$new")"
    tested 1 'misses 50% errors' a.yaml
    does_not_say 'or a scenario'
}
test_a_scenario_settles_a_doubt() {
    policy errors 'max: 1' 'workload:errors:ratio1m'
    tested 1 'not tested'
    echo '{canary: {from: app, name: shop}, metrics: {errors: bad}, expect: {phase: Failed}}' >a.yaml
    tested 0 'not tested' a.yaml
}
test_a_promotion_settles_nothing() {
    policy errors 'max: 1' 'workload:errors:ratio1m'
    echo '{canary: {from: app, name: shop}, metrics: {errors: good}, expect: {phase: Succeeded}}' >a.yaml
    tested 1 'none of its scenarios rolls a release back' a.yaml
    policy errors 'max: 1' 'workload:errors:ratio1m' latency 'max: 0.5' "$(latency "$new")"
    sed -i 's/errors: good/&, latency: good/' a.yaml
    tested 1 'none of its scenarios rolls a release back' a.yaml
    sed 's/errors: good/errors: bad/; s/Succeeded/Failed/' a.yaml >b.yaml
    tested 0 '3 passed' a.yaml b.yaml
}
test_a_metric_of_both_versions_stops_nothing() {
    for both in 'namespace="prod"' 'service="shop"' 'pod=~"shop-.*"'; do
        policy errors 'max: 1' "$(errors "$both")"
        finds CM413
        tested 1 'not tested, because its metrics count the primary too [CM413]'
    done
    policy errors 'max: 1' "$(errors 'namespace="prod"')" latency 'max: 0.5' "$(latency "$new")"
    tested 1 'stops 10x latency; errors not evaluated, because metric errors also matches the primary'
    policy whole 'max: 1' "$(errors 'namespace="prod"')" errors 'max: 1' "$(errors "$new")"
    tested 0 'stops 50% errors and 5% errors'
    policy errors 'max: 30' "$(errors 'namespace="prod"')"
    tested 1 'promotes a release with 50% errors'
}
test_a_refusal_is_a_404() {
    echo '{canary: {from: app, name: shop}, model: {requests: 100, versions: {v2: {refusals: 50%}}}, expect: {phase: Failed}}' >refuses.yaml
    for status in 'code=~"4.."' 'code="4xx"' 'code!="200"'; do
        policy refused 'max: 40' "$(errors "$new" "$status")"
        exits 0 "$coalmine" test refuses.yaml
    done
    policy refused 'max: 40' "$(errors "$new")"
    tested 1 'refused 0.00, max 40' refuses.yaml
    does_not_say 'metric refused' # it counts 5xx
    policy refused 'max: 60' "$(errors "$new" 'code=~"4.."')"
    tested 1 'metric refused: its bound (max 60) lets 50.00 pass' refuses.yaml
    does_not_say 'selects neither'
}
test_a_latency_must_move_the_right_way() {
    policy latency 'min: 0.5' "$(latency "$new")"
    tested 1 'passes only slower versions'
    says '[CM430]'
    policy latency 'max: 0.5' "$(latency 'pod=~"shop-primary-.*"')"
    tested 1 'does not move'
    says 'app/latency.yaml:3: metric latency: pod=~"shop-primary-.*" selects only the old version'
    policy old 'max: 0.5' "$(latency 'pod=~"shop-primary-.*"')" new 'max: 30' "$(latency "$new")"
    tested 1 'misses'
}
test_the_time_between_scrapes_can_be_stated() {
    window=30s policy errors 'max: 1' "$(errors "$new" | sed 's/{{ interval }}/30s/g')" # a window with a count would widen
    tested 0 'with 30s, a healthy release is not promoted'
    window=15s policy errors 'max: 1' "$(errors "$new" | sed 's/{{ interval }}/15s/g')"
    tested 1 'assumed a scrape every 15s'
    tested 0 'stops 50% errors' --scrape-interval 5s
    tested 2 'at least 1s' --scrape-interval 1ms
    echo 'scrapeInterval: 5s' >.coalmine.yaml
    tested 0 'stops 50% errors'
    does_not_say 'assumed a scrape'
}
test_check_knows_groupings() {
    policy errors 'max: 1' "$(errors "$new" | sed 's/sum/sum by (namespace)/g')"
    finds CM418
    policy latency 'max: 0.5' "$(latency "$new" | sed 's/(le)/(le, route)/')"
    finds CM419
    policy latency 'max: 0.5' "max($(latency "$new" | sed 's/(le)/(le, route)/'))"
    finds ''
    tested 1 'stops 10x latency'
}
test_a_guard_is_found_and_not_swept_as_an_error_rate() {
    policy errors 'max: 1' "$(errors "$new" | sed 's|/ \(.*\)|/ clamp_min(\1, 1)|')"
    finds CM420
    exits 3 "$coalmine" sweep app --runs 5
    says 'clamp_min'
    policy errors 'max: 1' "$(errors "$new") * ($(requests "$new") >= bool 20)"
    finds CM420
    policy success 'min: 99' "$(errors "$new" 'code="200"' | sed 's|/ \(.*\)|/ clamp_min(\1, 1)|')"
    finds ''
}
test_newer_promql_is_no_error_and_is_not_simplified_in_silence() {
    for range in '[2 * 1m]' '[(1m + 30s) \/ 2]' '[max(step(), 1m)]' '[1m] offset (1m * 2)' '[1m] @ 1m'; do
        policy errors 'max: 1' "$(errors "$new" | sed "s/\[{{ interval }}\]/$range/g")"
        finds ''
        tested 1 'not tested'
    done
    exits 0 "$coalmine" sweep app --runs 5 --rps 10 --error-rate 0 -o json
    says 'A cluster may answer differently'
    "$coalmine" audit app --generate --since 1d --runs 100 | tr -s ' \n' ' ' | grep -q 'A cluster may answer differently'
    policy fast 'min: 1' "histogram_count($(requests "$new") </ 0.5)"
    finds ''
}
test_an_invalid_expression_is_an_error() {
    policy errors 'max: 1' "$(errors 'pod=~"shop-(?!primary).*"')"
    exits 1 "$coalmine" check app
    says 'not a regular expression'
}
test_a_long_query_is_left_alone_or_refused() {
    policy long 'max: 1' "$(printf '1+%.0s' {1..30000})1"
    tested 1 'too many operators'
    policy long 'max: 1' "$(requests "$(printf 'code!~"4.%d",' {1..3000})")"
    tested 1 'too many operators or labels'
    policy long 'max: 1' "$(printf '1+%.0s' {1..100000})1"
    exits 1 "$coalmine" check app
    tested 3 '64 KiB'
}
test_the_queries_of_a_rollout_get_the_same_warnings() {
    cat >rollout.yaml <<END
{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: shop}, spec: {selector: {matchLabels: {app: shop}},
  template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: app, image: shop, ports: [{containerPort: 80}]}]}},
  strategy: {canary: {steps: [{setWeight: 20}, {analysis: {templates: [{templateName: errors}]}}]}}}}
---
{apiVersion: argoproj.io/v1alpha1, kind: AnalysisTemplate, metadata: {name: errors}, spec: {metrics: [{name: errors, successCondition: "result[0] < 0.01",
  provider: {prometheus: {address: "http://prometheus", query: 'sum by (route) (rate(requests_total{pod=~".*--.*", code="500"}[1m]))
    / clamp_min(sum by (route) (rate(requests_total{pod=~".*--.*"}[1m])), 1)'}}}]}}
END
    exits 1 "$coalmine" check --argo --fail-on warning rollout.yaml
    says CM420
    says 'fits neither version'
    exits 1 "$coalmine" convert rollout.yaml
    says "keeps the label 'route'"
}
test_a_query_that_works_with_one_pod_is_only_a_note_of_convert() {
    cat >rollout.yaml <<END
{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: shop}, spec: {replicas: 1, selector: {matchLabels: {app: shop}},
  template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: app, image: shop, ports: [{containerPort: 80}]}]}},
  strategy: {canary: {analysis: {templates: [{templateName: memory}]}, steps: [{setWeight: 50}, {pause: {duration: 5m}}]}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {selector: {app: shop}, ports: [{port: 80}]}}
---
{apiVersion: argoproj.io/v1alpha1, kind: AnalysisTemplate, metadata: {name: memory}, spec: {metrics: [{name: memory, interval: 1m, failureLimit: 2,
  successCondition: "result[0] <= 1000000000", provider: {prometheus: {address: "http://prometheus", query: 'process_resident_memory_bytes{app="shop",role="canary"}'}}}]}}
END
    exits 0 "$coalmine" convert rollout.yaml
    says "note: .spec.metrics[0].provider.prometheus.query: the result keeps the label 'pod'"
}
run_cases
