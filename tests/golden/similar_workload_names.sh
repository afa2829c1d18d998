#!/usr/bin/env bash
# `init`, `audit`, `metric`, `check` and `test` take no neighbour for a version. tests/unit/test_neighbours.c has all providers.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
long=payments-reconciliation-gateway-eu-central-production-blue

traffic() { # COUNTER LABELS STATUS_LABEL GOOD BAD: requests in each 30 seconds
    awk -v series="$1{$2,$3=" -v good="$4" -v bad="$5" -v now="$(date +%s)" 'BEGIN {
        for (n = 1; n <= 200; n++) printf "%s\"200\"} %d %d\n%s\"500\"} %d %d\n", series, n * good, now - 5400 + 30 * n, series, n * bad, now - 5400 + 30 * n }'
}
own() { traffic "$@" 600 0; }
other() { traffic "$@" 9000 3000; }
match() { printf 'PathPrefix("%s")' "$1"; }
rule_hash() { match "$1" | sha256sum | cut -c1-20; }
traefik=traefik_service_request_duration_seconds_count nginx=nginx_ingress_controller_requests
{
    own http_requests_total 'namespace="pods",pod="web-6d5f8c7b9d-x2k4q"' status
    other http_requests_total 'namespace="pods",pod="web-postgresql-0"' status
    other http_requests_total 'namespace="pods",pod="web-mysql-x2k4q"' status
    own http_requests_total "namespace=\"cut\",pod=\"${long:0:49}-6d5f8c7bx2k4q\"" status
    own $traefik 'service="traefik-web-http-web@kubernetescrd"' code
    other $traefik 'service="traefik-web-api-80@kubernetescrd"' code
    own $traefik "service=\"rule-web-route-$(rule_hash /old)@kubernetescrd\"" code
    other $traefik "service=\"rule-web-api-$(rule_hash /)@kubernetescrd\"" code
    own $traefik "service=\"rules-web-$(rule_hash /)@kubernetescrd\"" code
    other $traefik "service=\"rules-web-$(rule_hash /api)@kubernetescrd\"" code
    own $traefik 'service="safe_web_1_lb@kubernetescrd"' code
    for name in safe_web_0_lb safe_web-api_1_lb safe-web_api_1_lb; do other $traefik "service=\"$name@kubernetescrd\"" code; done
    own $traefik 'service="usual_web_0_lb@kubernetescrd"' code
    own $nginx 'namespace="nginx",ingress="site",service="web"' status
    other $nginx 'namespace="nginx",ingress="site",service="api"' status
    traffic $nginx 'namespace="nginx",ingress="site",service="web",canary="nginx-web-canary-80"' status 48 12
    traffic $nginx 'namespace="nginx",ingress="site",service="api",canary="nginx-api-canary-80"' status 3000 0
    echo '# EOF'
} >"$work/samples"
serve_past "$work/samples"

application() { # NAMESPACE [NAME]
    cat <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: ${2:-web}, namespace: $1}, spec: {replicas: 4, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: "app:1", ports: [{name: http, containerPort: 8080}],
    readinessProbe: {httpGet: {path: /healthz, port: http}}, lifecycle: {preStop: {sleep: {seconds: 10}}}}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web, namespace: $1}, spec: {selector: {app: web}, ports: [{name: http-web, port: 80, targetPort: http}]}}
---
END
}
fits_its_own_traffic() { # [OPTION]...: of app.yaml; the Canary is then in canary.yaml
    rm -f series.yaml
    "$coalmine" init app.yaml --prometheus "http://$address" --save-series series.yaml "$@" >canary.yaml 2>"$err" || [ $? = 1 ]
    grep -q 'min: 99}' canary.yaml || fail "$(cat "$err" canary.yaml)"
    grep -qE 'requests: (19|20) ' series.yaml || fail "$(cat series.yaml)"
}
audits_its_own_traffic() { # [FILE]...: by default canary.yaml
    "$coalmine" audit "${@:-canary.yaml}" --refresh --prometheus "http://$address" --since 1h --runs 100 -o json >"$out" 2>"$err" || [ $? = 1 ] || fail "$(cat "$out" "$err")"
    equals "$(jq '.canaries[0].history | .requests / .secondsWithData | round' "$out")" 20
}

test_in_place_mode_counts_no_database() {
    application pods >app.yaml
    fits_its_own_traffic --in-place
    audits_its_own_traffic
    exits 0 "$coalmine" metric --canary canary.yaml --prometheus "http://$address" request-success-rate
    says '  100%, '
}

test_traefik_counts_no_service_with_a_longer_name() {
    application traefik >app.yaml
    # shellcheck disable=SC2016 # Traefik's own quotes
    echo '{apiVersion: traefik.io/v1alpha1, kind: IngressRoute, metadata: {name: web, namespace: traefik},
      spec: {routes: [{kind: Rule, match: "Host(`a.example.com`)", services: [{name: web, port: http-web}]}]}}' >>app.yaml
    fits_its_own_traffic
}

rule() { echo "{kind: Rule, match: '$(match "$1")', services: [{name: $2, port: 80}]}"; }
ingress_route() { # NAMESPACE NAME RULES
    application "$1"
    echo "{apiVersion: traefik.io/v1alpha1, kind: IngressRoute, metadata: {name: $2, namespace: $1}, spec: {routes: [$3]}}"
}

test_traefik_names_the_only_backend_after_its_rule() {
    ingress_route rule web-route "$(rule / web)" >app.yaml
    fits_its_own_traffic
    audits_its_own_traffic app.yaml
    sed -i 's/{name: web, port: 80}/{name: web, kind: TraefikService}/' app.yaml
    audits_its_own_traffic app.yaml canary.yaml
}

test_traefik_counts_no_other_rule() {
    ingress_route rules web "$(rule / web), $(rule /api api)" >app.yaml
    fits_its_own_traffic
    audits_its_own_traffic app.yaml
}

test_traefik_numbers_the_rules_with_safe_naming() {
    ingress_route safe web "$(rule /api api), $(rule / web)" >app.yaml
    fits_its_own_traffic
    audits_its_own_traffic app.yaml
    ingress_route usual web "$(rule / web)" >app.yaml
    for form in --queries ''; do
        fits_its_own_traffic $form
        audits_its_own_traffic
    done
}

test_nginx_counts_no_other_backend() {
    application nginx >app.yaml
    echo '{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: site, namespace: nginx}, spec: {ingressClassName: nginx, rules: [{host: a.example.com,
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}},
        {path: /api, pathType: Prefix, backend: {service: {name: api, port: {number: 80}}}}]}}]}}' >>app.yaml
    for form in --queries ''; do
        fits_its_own_traffic $form
        audits_its_own_traffic
        exits 1 "$coalmine" metric --canary canary.yaml --prometheus "http://$address"
        says '  80'
    done
}

canary() { # NAMESPACE NAME METRIC [ANNOTATIONS]
    echo "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: $1, annotations: {${4-}}}, spec: {provider: gatewayapi:v1,
      targetRef: {apiVersion: apps/v1, kind: Deployment, name: $2}, service: {name: web, port: 80, hosts: [a.example.com], gatewayRefs: [{name: g}]},
      analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50], metrics: [{$3, interval: 1m, thresholdRange: {min: 99}}]}}}"
}

test_audit_finds_the_cut_names_of_pods_from_before_the_canary() {
    canary cut "${long:0:49}" 'name: request-success-rate' 'coalmine.dev/series: http_requests_total' >canary.yaml
    audits_its_own_traffic
}

test_a_name_that_hides_the_versions_gives_no_value() {
    local query="'min(ready{pod=~\"{{ pods }}\"})'"
    echo "{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: ready, namespace: shop},
      spec: {provider: {type: prometheus, address: 'http://$address'}, query: $query}}" >template.yaml
    for metric in "name: ready, query: $query" 'name: ready, templateRef: {name: ready}' 'name: request-success-rate'; do
        canary shop "${long:0:56}" "$metric" >canary.yaml
        "$coalmine" check canary.yaml template.yaml >"$out" || true
        does_not_say CM423
        canary shop "${long:0:57}" "$metric" >canary.yaml
        exits 1 "$coalmine" check canary.yaml template.yaml
        says 'has no value: the target'\''s name has more than 56 characters'
    done
    exits 3 "$coalmine" metric --canary canary.yaml --prometheus "http://$address"
    says CM423
    exits 3 "$coalmine" test canary.yaml
    says CM423
}

run_cases
