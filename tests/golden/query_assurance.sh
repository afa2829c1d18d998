#!/usr/bin/env bash
# No command promises protection from a query that misses the new version.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

nginx=nginx_ingress_controller_requests
good() { echo "sum(rate($1{$2,status!~\"5..\"}[1m])) / sum(rate($1{$2}[1m]))"; } # SERIES MATCHERS
errors_or_zero() { echo "(sum(rate($1{$2,$3}[1m])) / sum(rate($1{$2}[1m]))) or vector(0)"; } # SERIES MATCHERS STATUS

canary() { # PROVIDER QUERY [BOUND]
    local ingress=
    [ "$1" != nginx ] || ingress='ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: shop},'
    cat >app.yaml <<END
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: shop, namespace: prod},
  spec: {provider: $1, targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}, service: {port: 80}, $ingress
    analysis: {interval: 1m, threshold: 2, stepWeights: [10, 25, 50], metrics: [{name: m, templateRef: {name: m}, interval: 1m, thresholdRange: {${3:-min: 0.99}}}]}}}
---
{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: m, namespace: prod},
  spec: {provider: {type: prometheus, address: 'http://prometheus:9090'}, query: '$2'}}
END
}
# The job keeps CM905 silent. Both versions together pass 0.97 if the new one fails 5% of its half.
job=', {name: smoke, provider: {job: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: smoke, image: "smoke:1"}]}}}}}}'
analysis='{templates: [{templateName: gate}], args: [{name: hash, valueFrom: {podTemplateHashValue: Latest}}]}'
steps="canary: {stableService: shop, canaryService: shop-canary, trafficRouting: {nginx: {stableIngress: shop}}, analysis: $analysis,
    steps: [{setWeight: 10}, {pause: {duration: 5m}}, {setWeight: 50}, {pause: {duration: 5m}}]}"
rollout() { # QUERY [MORE_METRICS] [STRATEGY]
    cat >app.yaml <<END
{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: shop, namespace: prod}, spec: {replicas: 10, selector: {matchLabels: {app: shop}},
  template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: app, image: 'app:1', ports: [{containerPort: 80}]}]}}, strategy: {${3:-$steps}}}}
---
{apiVersion: argoproj.io/v1alpha1, kind: AnalysisTemplate, metadata: {name: gate, namespace: prod}, spec: {args: [{name: hash}], metrics: [
  {name: m, interval: 1m, failureLimit: 1, successCondition: 'result[0] >= 0.97', provider: {prometheus: {address: 'http://prometheus:9090', query: '$1'}}}${2-}]}}
END
}
promises() { # yes|no WHAT [OPTION]: does `test` say that 5% errors are stopped?
    "$coalmine" test -o json "${@:3}" app.yaml >"$out" || true
    equals "$(jq -r '.cases[0] | if .outcome == "passed" and .tested and .releases["five-percent-errors"] == "rolled-back" then "yes" else "no" end' "$out") $2" "$1 $2"
}
warnings() { "$coalmine" check -o json "$@" app.yaml | jq -r '[.findings[] | select(.severity != "info") | .id | select(test("CM4|CM905"))] | unique | join(" ")'; }

test_under_argo_both_versions_share_their_names() {
    local answer matchers
    while read -r answer matchers; do
        rollout "$(good http_requests_total "$matchers")" "$job"
        promises "$answer" "$matchers" --argo
    done <<'END'
no  app="shop"
no  app=~"shop|cart"
no  deployment="shop"
no  pod=~"shop-[a-z0-9]+-[a-z0-9]+"
yes app="shop",rollouts_pod_template_hash="{{args.hash}}"
yes app="shop",service="shop-canary"
yes pod=~"shop-{{args.hash}}-.*"
END
}

test_a_shared_name_is_enough_once_the_new_version_has_all_traffic() {
    rollout "$(good http_requests_total 'app="shop"')" '' "blueGreen: {activeService: shop, postPromotionAnalysis: $analysis}"
    sed -i 's/failureLimit: 1/&, count: 3/' app.yaml
    promises yes 'after the switch' --argo
}

test_convert_does_not_widen_a_matcher() {
    rollout "$(good http_requests_total 'app="shop"')"
    "$coalmine" convert app.yaml >"$out" 2>"$err" || true
    says 'app="shop"'
    does_not_say 'shop|shop-primary'
}

test_ingress_nginx_names_only_the_main_service_and_ingress() {
    local answer provider matchers
    # The recording has requests of the canary, but no such Service or Ingress.
    grep -q "^$nginx{canary=\"[^\"]" "$root/tests/golden/proxies/ingress-nginx.prom"
    ! grep -E '(service|ingress)="[^"]*-canary"' "$root/tests/golden/proxies/ingress-nginx.prom" || fail 'the recording names the canary'
    while read -r answer provider matchers; do
        canary "$provider" "$(good $nginx "$matchers")"
        promises "$answer" "$matchers"
        equals "$(warnings) $matchers" "$([ "$answer" = yes ] || echo CM413) $matchers"
    done <<'END'
no  nginx ingress="{{ ingress }}",service="{{ target }}-canary"
no  nginx exported_service="shop-canary"
no  nginx service="shop-canary",canary!=""
no  nginx ingress="shop-canary"
no  nginx ingress="shop-canary",canary!=""
no  nginx ingress="shop",service!="shop-primary"
yes nginx ingress="shop",service="shop",canary!=""
yes nginx ingress="shop",service!="shop-primary",canary!=""
yes nginx ingress="shop-preview",service="shop-canary"
yes nginx ingress="preview-canary",service="shop-canary"
yes nginx ingress=~"shop-preview.*",service="shop-canary"
yes istio service="shop-canary"
END
    canary nginx "$(good $nginx 'service="shop-canary"')"
    exits 0 "$coalmine" check app.yaml
    says 'service="shop-canary" selects nothing'
    canary nginx "$(good http_requests_total 'service="shop-canary"')"
    promises yes "the application's series"
}

test_the_hint_for_a_rollout_leads_to_a_query_that_works() {
    rollout "$(good $nginx 'ingress="shop"')"
    exits 0 "$coalmine" check --argo app.yaml
    says 'select the Ingress and canary!="" in each series'
    does_not_say 'ask about Service'
    rollout "$(good $nginx 'ingress="shop",canary!=""')"
    equals "$(warnings --argo)" ''
    promises yes 'the hint' --argo
    rollout "($(good $nginx 'service="shop-canary"')) or vector(1)"
    promises no 'the canary Service' --argo
}

test_a_fallback_hides_no_finding() {
    canary istio "$(errors_or_zero istio_requests_total 'destination_workload="{{ target }}"' 'response_code=~"5.."')" 'max: 0.01'
    equals "$(warnings)" CM404
    canary istio "$(errors_or_zero istio_requests_total 'destination_workload="{{ target }}"' 'status=~"5.."')" 'max: 0.01'
    equals "$(warnings)" 'CM404 CM422'
    canary istio "$(errors_or_zero http_requests_total 'pod=~"{{ target }}-.*"' 'status=~"5.."')" 'max: 0.01'
    equals "$(warnings)" 'CM404 CM413'
    canary istio "$(errors_or_zero istio_requests_total 'destination_workload="{{ target }}-canary"' 'response_code=~"5.."')" 'max: 0.01'
    equals "$(warnings)" 'CM404 CM412'
    exits 0 "$coalmine" check app.yaml
    says 'every check gets the fallback'
}

test_a_counter_of_rare_events_needs_no_rate() {
    canary istio 'sum(panics_total{pod=~"{{ pods }}"}) or vector(0)' 'max: 0'
    equals "$(warnings)" CM404
}

names_doubt() { # COMMAND...: the doubt stands above the head of the table
    "$@" >"$out" || true
    sed '/  req\/s\|req\/s  \|  before  /,$d; s/^# //' "$out" | tr '\n' ' ' | grep -q 'A cluster may answer differently. In metric m, .* may select nothing' || fail "$*: $(cat "$out")"
}
test_a_doubted_query_is_named_before_the_tables() {
    canary nginx "$(good $nginx 'service="shop-canary"')"
    sed 's/10, 25, 50/25, 50/' app.yaml >quicker.yaml
    names_doubt "$coalmine" sweep app.yaml --rps 100 --runs 50
    names_doubt "$coalmine" sweep app.yaml --rps 100 --runs 50 --errors 5%
    names_doubt "$coalmine" tune app.yaml --rps 100 --runs 200
    names_doubt "$coalmine" tune app.yaml --rps 100 --runs 200 --max-duration 1s
    names_doubt "$coalmine" diff app.yaml quicker.yaml --rps 100 --runs 50
    canary nginx "$(good $nginx 'ingress="shop",canary!=""')"
    exits 0 "$coalmine" sweep app.yaml --rps 100 --runs 50
    does_not_say 'In metric m'
}

run_cases
