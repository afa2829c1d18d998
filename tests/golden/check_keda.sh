#!/usr/bin/env bash
# The warnings about a ScaledObject (CM780 to CM783) stay silent for setups that work.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
own='sum(rate(requests_total{app="web"}[1m]))' shared='sum(backlog{queue="web"})'

findings() { # BOUNDS QUERY [PRIMARY_QUERIES [ANNOTATIONS]]
    cat >app.yaml <<YAML
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, ${namespace-namespace: shop,} annotations: {${4-}}}
spec:
  provider: ${provider-kubernetes}
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  autoscalerRef: {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, name: web, primaryScalerQueries: {${3-}}}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 2, iterations: 5}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: web, ${namespace-namespace: shop}}
spec: {scaleTargetRef: {name: web}, triggers: [{type: prometheus, name: load, metadata: {query: '$2'}}], $1}
YAML
    "$coalmine" check ./*.yaml 2>&1 | grep -o 'CM78[0-3]' | sort -u | xargs
}

test_zero_is_reported_only_if_the_primary_has_another_query() {
    equals "$(findings '' "$own")" CM782
    equals "$(findings '' "$shared" "load: 'vector(1)'")" CM782
    equals "$(findings '' "$shared")" ''
    equals "$(findings '' "$own" "load: '$own'")" ''
}
test_a_spare_key_is_reported_only_if_the_primary_keeps_the_query_of_the_target() {
    equals "$(findings 'minReplicaCount: 1' "$own" "old: 'vector(1)'")" ''
    echo "{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: web-primary, namespace: shop},
      spec: {scaleTargetRef: {name: web-primary}, triggers: [{type: prometheus, name: load, metadata: {query: '$own'}}]}}" >copy.yaml
    equals "$(findings 'minReplicaCount: 1' "$own" "old: 'vector(1)'")" CM780
    equals "$(findings 'minReplicaCount: 1' "$own" "old: 'vector(1)', load: 'vector(2)'")" ''
    equals "$(findings 'minReplicaCount: 1' "$shared" "old: 'vector(1)'")" ''
}
test_an_idle_count_is_reported_only_in_copy_mode() {
    equals "$(findings 'minReplicaCount: 2, idleReplicaCount: 0' "$own")" CM781
    equals "$(findings 'minReplicaCount: 2, idleReplicaCount: 0' "$own" '' 'coalmine.dev/in-place: "true"')" ''
}
test_a_query_is_reported_only_if_it_selects_the_apex_service_alone() {
    local provider value rule
    while read -r provider value rule; do
        equals "$value $(findings 'minReplicaCount: 1' "sum(rate(requests_total{series=~\"$value\"}[1m]))")" "$value $rule"
    done <<'END'
traefik shop-web-80@kubernetescrd CM783
traefik shop-web-[0-9]+@.* CM783
traefik shop-web-80@kubernetes
traefik shop-web-.*@kubernetescrd
traefik shop-web-2-80@kubernetescrd
traefik shop-web-(primary|canary)-80@kubernetescrd
traefik shop-web-80@kubernetescrd|shop-web-(primary|canary)-80@kubernetescrd
traefik old-shop-web-80@kubernetescrd
contour shop_web_80 CM783
contour shop_web_.* CM783
contour shop_web_80|shop_web-primary_80
contour shop_web_errors
contour workshop_web_80
linkerd shop_web_80
END
    equals "$(provider=contour namespace='' findings 'minReplicaCount: 1' 'sum(active{cluster="prod_web_80"})')" CM783
    equals "$(provider=traefik findings 'minReplicaCount: 1' 'sum(active{router="shop-web-80@kubernetescrd"})')" ''
}
run_cases
