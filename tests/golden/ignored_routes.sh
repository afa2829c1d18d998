#!/usr/bin/env bash
# `check` reports what makes a mesh or gateway ignore a Canary's route, or miss its requests.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

object() { # API KIND NAME SPEC [ANNOTATIONS]
    echo "--- {apiVersion: $1, kind: $2, metadata: {name: $3, namespace: ${ns-shop}, annotations: {${5-}}}, spec: {$4}}"
}
canary() { # SPEC [ANALYSIS]; `series` and `metric` change it
    object flagger.app/v1beta1 Canary web "targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, $1, analysis: {interval: 1m, threshold: 3,
      iterations: 5, metrics: [{${metric-name: request-success-rate}, interval: 1m, thresholdRange: {min: 99}}], ${2-}}" "${series:+coalmine.dev/series: $series}"
}
finds() { # COUNT RULE OBJECT...
    printf '%s\n' "${@:3}" | "$coalmine" check - -o json >"$out" 2>"$err" || [ $? = 1 ]
    [ "$(jq "[.findings[] | select(.id == \"$2\")] | length" "$out")" = "$1" ] || fail "expected $1 of $2 in: ${*:3}"
}

meshed() { canary "provider: 'gatewayapi:v1', service: {port: 80, gatewayRefs: [{group: '', kind: ${parent-Service}, name: web, port: 80}], ${1-}}" "${2-}"; }
pods() { # PROBE_PATH [INJECT]
    object apps/v1 Deployment web "selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}, annotations: {${2:+linkerd.io/inject: $2}}},
      spec: {containers: [{name: a, image: a, livenessProbe: {httpGet: {path: '$1', port: 80}}}]}}"
}
profile() { object linkerd.io/v1alpha2 ServiceProfile "$1.svc.cluster.local" "${2-routes: [a]}"; }

test_a_profile_overrules_the_route() {
    finds 1 CM627 "$(meshed)" "$(profile web.shop)"
    says 'restart the callers'
    finds 1 CM627 "$(meshed)" "$(ns=caller profile web.shop 'dstOverrides: [a]')"
    finds 0 CM627 "$(meshed)" "$(profile web.shop '')" "$(profile api.shop)" "$(profile web.other)"
    finds 0 CM627 "$(canary 'provider: linkerd, service: {port: 80}')" "$(profile web.shop)"
    finds 0 CM627 "$(parent=Gateway meshed)" "$(profile web.shop)"
}
test_linkerd_ignores_a_route_with_some_filters() {
    for field in 'rewrite: {uri: /}' 'corsPolicy: {allowOrigin: [a]}' 'mirror: [{backendRef: {name: a, port: 80}}]'; do
        finds 1 CM627 "$(meshed "$field")" "$(pods /up enabled)"
        finds 0 CM627 "$(meshed "$field")" "$(pods /up)"
        finds 0 CM627 "$(parent=Gateway meshed "$field")" "$(pods /up enabled)"
    done
    finds 1 CM627 "$(series=linkerd meshed '' 'mirror: true')"
    finds 1 CM627 "$(meshed '' 'mirror: true')" "$(object v1 Namespace shop '' 'linkerd.io/inject: enabled')"
}
test_a_waypoint_ignores_source_labels() {
    local by_caller namespace ambient='istio.io/dataplane-mode: ambient'
    by_caller=$(canary 'provider: istio, service: {port: 80}' 'match: [{sourceLabels: {app: tester}}]')
    namespace="--- {apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {$ambient}}}"
    labelled() { pods /up | sed "s|labels: {app: web|&, $1|"; }
    finds 1 CM604 "$by_caller" "$namespace"
    says 'ambient mode'
    finds 1 CM604 "$by_caller" "$(labelled "$ambient")"
    finds 0 CM604 "$by_caller" "$(pods /up)" "${namespace/shop/other}"
    finds 0 CM604 "$by_caller" "$(labelled "${ambient/ambient/none}")" "$namespace"
    finds 0 CM604 "${by_caller/sourceLabels: \{app: tester\}/headers: {a: {exact: b\}\}}" "$namespace"
}
test_envoy_gateway_counts_both_versions_of_a_rule() {
    local ab steps
    ab=$(parent=Gateway metric='name: m, templateRef: {name: m}' meshed '' 'match: [{headers: {a: {exact: b}}}]')
    steps=$(parent=Gateway metric='name: m, templateRef: {name: m}' meshed | sed 's/iterations: 5/stepWeights: [10, 50]/')
    cluster() { # NAME
        object flagger.app/v1beta1 MetricTemplate m "provider: {type: prometheus, address: 'http://prometheus'},
          query: 'sum(rate(envoy_cluster_upstream_rq_total{envoy_cluster_name=~\"httproute/{{ namespace }}/$1\"}[{{ interval }}]))'"
    }
    finds 1 CM413 "$steps" "$(cluster '{{ target }}/rule/0')"
    says 'Envoy Gateway counts both versions'
    finds 1 CM413 "$steps" "$(cluster 'web/.*')"
    finds 0 CM413 "$steps" "$(cluster web/rule/0/backend/1)"
    finds 0 CM413 "$steps" "$(cluster web-preview/rule/0)"
    finds 0 CM413 "$ab" "$(cluster web/rule/0)" # its first rule leads only to the new version
}
test_a_probe_on_the_root_blinds_some_queries() {
    for path in / '' '/?ready'; do finds 1 CM743 "$(series=linkerd meshed)" "$(pods "$path")"; done
    finds 1 CM743 "$(cat "$root/docs/guides/gateway-metrics/linkerd.yaml")" "$(pods /)" \
        "$(metric='name: a, templateRef: {name: linkerd-success-rate}' meshed)"
    finds 0 CM743 "$(series=linkerd meshed)" "$(pods /up)"
    finds 0 CM743 "$(series=linkerd-root meshed)" "$(pods /)"
    finds 0 CM743 "$(canary 'provider: linkerd, service: {port: 80}')" "$(pods /)"
}
test_a_probe_on_another_port_hides_no_request() {
    local series=linkerd
    finds 0 CM743 "$(meshed 'targetPort: 8080')" "$(pods /)"
    finds 1 CM743 "$(meshed 'targetPort: 80')" "$(pods /)"
    finds 1 CM743 "$(meshed 'targetPort: 8080, portDiscovery: true')" "$(pods /)"
    finds 1 CM743 "$(meshed 'targetPort: 8080')" "$(pods /)" "$(object v1 Service web 'ports: [{port: 81, targetPort: 80}]')"
}

nginx() { canary 'provider: nginx, service: {port: 80}, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}' "${1-}"; }
ingress() { # NAME [SERVICE [PORT [ANNOTATIONS]]]
    object networking.k8s.io/v1 Ingress "$1" "ingressClassName: ${class-nginx}, rules: [{host: '${host-$1.test}',
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: ${2-web}, port: {${3:-number: 80}}}}}]}}]" "${4-}"
}

test_nginx_counts_only_named_hosts() {
    finds 1 CM629 "$(nginx)" "$(host='*.test' ingress web)"
    says --metrics-per-undefined-host
    finds 1 CM629 "$(nginx)" "$(host='' ingress web)"
    finds 0 CM629 "$(nginx)" "$(ingress web)"
    finds 0 CM629 "$(series=http_requests_total nginx)" "$(host='' ingress web)"
}
test_another_ingress_defeats_the_weights() {
    local own
    own=$(nginx && ingress web)
    finds 1 CM742 "$own" "$(ingress preview web-canary)"
    finds 0 CM742 "$own" "$(class=inside ingress a web-canary)" "$(ns=other ingress b web-canary)" \
        "$(ingress web-canary web-canary '' 'nginx.ingress.kubernetes.io/canary: "true"')"
    finds 1 CM735 "$own" "$(ingress a web 'name: http')"
    finds 1 CM735 "$(nginx)" "$(ingress web web 'name: www')" "$(ingress a)" "$(object v1 Service web 'ports: [{name: www, port: 80}]')"
    finds 0 CM735 "$own" "$(ingress a)" "$(ingress b web 'name: admin')" "$(ingress c web 'number: 81')"
}
test_a_pattern_needs_a_character_that_nginx_refuses() {
    for regex in '[0-9]{2,4}' 'a{2,}' '^(?!a)' '(?<=a)b' '(?P<n>a)' '\Qa@b\E'; do
        finds 1 CM625 "$(nginx "match: [{headers: {x-user: {regex: '$regex'}}}]")"
    done
    for regex in 'a{2}a?a?' '(?i)a, b!' '[(?!]' '\{2,4}' '\(?!' '(?=a)a@b' '\Qa.b\E@'; do
        finds 0 CM625 "$(nginx "match: [{headers: {x-user: {regex: '$regex'}}}]")"
    done
}

run_cases
