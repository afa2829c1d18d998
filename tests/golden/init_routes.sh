#!/usr/bin/env bash
# `init` on hand-written routes and ports: its Canary and its steps must keep what they do today.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

app() { # [SERVICE_PORTS] [POD_LABELS]
    local ports='{name: http, port: 80}'
    echo "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: web}},
      template: {metadata: {labels: {app: web, ${2-}}}, spec: {containers: [{name: app, image: 'web:v1'}]}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {selector: {app: web}, ports: [${1:-$ports}]}}" >app.yaml
}
route() { # API_VERSION KIND SPEC [NAMESPACE]
    echo "--- {apiVersion: $1, kind: $2, metadata: {name: site, namespace: ${4:-shop}}, spec: {$3}}" >>app.yaml
}
proxy() { route projectcontour.io/v1 HTTPProxy "virtualhost: {fqdn: a.test}, routes: [{$1}]"; }
http_route() { route gateway.networking.k8s.io/v1 HTTPRoute "parentRefs: [{name: public}], rules: [$1]" "${2-}"; }
virtual_service() { route networking.istio.io/v1 VirtualService "$@"; }
init() { exits "$1" "$coalmine" init app.yaml "${@:2}"; } # EXIT_CODE OPTION...

test_an_included_proxy_serves_only_the_path_of_the_route() {
    app && proxy 'conditions: [{prefix: /api}], services: [{name: web, port: 80}]'
    init 0 && says 'includes: [{name: web}]' && says 'prefix: /api'
    app && proxy 'conditions: [{prefix: /api}], services: [{name: web, port: 80}]}, {services: [{name: web, port: 80}]'
    init 0 && says 'replace only the route for / with' && does_not_say 'prefix: /api'
}
test_a_setting_that_changes_nothing_is_no_loss() {
    traefik() { route traefik.io/v1alpha1 IngressRoute "routes: [{match: 'Path(\`/\`)', services: [{name: web, $1}]}]"; }
    app && traefik 'port: 80, scheme: http, strategy: RoundRobin, nativeLB: false' && init 0
    app '{name: http2, port: 80}' && traefik 'port: 80, scheme: h2c' && init 0
    app '{port: 443}' && traefik 'port: 443, scheme: https' && init 0
    app '{port: 443}' && traefik 'port: 443, scheme: http, passHostHeader: false'
    init 1 && says 'lose its scheme, passHostHeader;'
    app '{appProtocol: kubernetes.io/h2c, port: 80}'
    proxy 'enableWebsockets: false, services: [{name: web, port: 80, protocol: h2c}]' && init 0
}
test_a_step_that_drops_a_setting_is_a_warning() {
    app && proxy 'ipAllowPolicy: [{cidr: 10.0.0.0/8, source: Peer}], services: [{name: web, port: 80}]'
    init 1 && says 'lose its ipAllowPolicy;' && does_not_say 'includes:'
    init 0 --provider kubernetes
    app && proxy 'conditions: [{header: {name: x-staff, present: true}}], services: [{name: web, port: 80}, {name: old, port: 80}]'
    init 1 && says 'lose its conditions, other services;'
    app && route traefik.io/v1alpha1 IngressRoute 'routes: [{match: "Path(`/`)", services: [{name: web, port: 80, scheme: h2c, passHostHeader: true}]}]'
    init 1 && says 'lose its scheme;' && does_not_say 'kind: TraefikService'
    sed -i 's/name: http/name: grpc/' app.yaml
    init 1 && says CM313 && says 'kind: TraefikService' && does_not_say 'lose its'
}
test_rules_that_the_canary_cannot_replace_are_not_deleted() {
    local rules='http: [{match: [{uri: {prefix: /old}}], route: [{destination: {host: old}}]}, {route: [{destination: {host: web}}]}]'
    app && http_route '{backendRefs: [{name: web, port: 80, weight: 10}, {name: old, port: 80, weight: 90}]}'
    init 1 && says 'also leads to another backend' && does_not_say 'Initialized, delete'
    sed -i 's/weight: 90/weight: 0/' app.yaml
    init 0 && says 'Initialized, delete'
    app && virtual_service 'hosts: [web], http: [{route: [{destination: {host: web}, weight: 100}, {destination: {host: old}, weight: 0}]}]'
    init 0 && says 'Initialized, delete'
    app && virtual_service "hosts: [web], $rules"
    init 1 && says 'sidecars follow only one' && does_not_say 'Initialized, delete'
    init 0 --provider kubernetes
    app && virtual_service "hosts: [a.test], gateways: [public], $rules" # a gateway merges them
    init 0 && says "delete this Service's rules from"
    app '{name: http, port: 80}, {name: ws, port: 81}'
    http_route '{backendRefs: [{name: web, port: 80}]}, {matches: [{path: {value: /ws}}], backendRefs: [{name: web, port: 81}]}'
    init 0 && says "delete this Service's rules for port 80 from"
}
test_a_route_is_deleted_only_once_its_parent_uses_the_new_one() {
    app && virtual_service 'http: [{route: [{destination: {host: web}}]}]'
    init 0 && says 'and the root VirtualService also delegates to web, delete'
    app && http_route '{backendRefs: [{name: web, namespace: shop, port: 80}]}' infra
    init 0 && says 'accepted its route from namespace shop (allowedRoutes), delete'
}
test_a_gateway_keeps_the_namespace_of_its_virtual_service() {
    app && virtual_service 'hosts: [a.test], gateways: [public, ./staff, infra/other],
      http: [{match: [{gateways: [public]}], route: [{destination: {host: web.shop.svc.cluster.local}}]}]' istio-system
    init 0 && says '- istio-system/staff' && says '- infra/other' && does_not_say '- public'
}
test_h2c_does_not_hide_that_a_port_serves_grpc() {
    app '{name: web, appProtocol: kubernetes.io/h2c, port: 80}' && proxy 'services: [{name: web, port: 80}]'
    init 0 && says 'name: request-success-rate'
    sed 's/portName: web/portName: grpc/' "$out" >canary.yaml
    sed -i 's/name: web, appProtocol/name: grpc, appProtocol/' app.yaml
    init 0 && says 'no metric or test for errors' && does_not_say 'name: request-success-rate'
    exits 1 "$coalmine" check --fail-on warning canary.yaml && says CM313
}
test_a_tls_port_gets_no_smoke_test_in_plain_http() {
    app '{name: https, port: 443}'
    route networking.k8s.io/v1 Ingress 'defaultBackend: {service: {name: web, port: {number: 443}}}'
    init 0 --load-tester http://tester.ci/
    says 'no metric or test for errors' && does_not_say smoke-test && does_not_say --load-tester
}
test_istio_needs_the_name_of_a_port_that_is_not_http() {
    app '{port: 50051}' 'sidecar.istio.io/inject: "true"'
    init 0 && says 'portName: auto'
    init 0 --provider kubernetes && says 'Istio will treat it as HTTP/1.1'
    sed -i 's/port: 50051/name: grpc, &/' app.yaml
    init 0 && does_not_say HTTP/1.1
    app '{port: 50051}'
    init 0 && does_not_say HTTP/1.1
    for sign in 'ports: [{name: http, containerPort: 8080}]' 'readinessProbe: {httpGet: {port: 8080}}'; do
        app '{port: 80, targetPort: 8080}' 'sidecar.istio.io/inject: "true"'
        sed -i "s/name: app,/& $sign,/" app.yaml
        init 0 && does_not_say HTTP/1.1
        sed -i 's/targetPort: 8080/targetPort: 50051/' app.yaml
        init 0 && says HTTP/1.1
    done
}

test_a_path_below_that_of_another_backend_keeps_its_match() {
    rule() { echo "{matches: [{path: {type: PathPrefix, value: $1}}], backendRefs: [{name: $2, port: 80}]}"; }
    app && http_route "$(rule /api/auth web), $(rule /api api), {backendRefs: [{name: web, port: 80}]}"
    init 0 && cp "$out" canary.yaml
    exits 0 "$coalmine" render -o json canary.yaml app.yaml
    equals "$(jq -c '[.items[] | select(.kind == "HTTPRoute").spec.rules[].matches[].path.value]' "$out")" '["/api/auth","/"]'
    app && http_route "$(rule /api web), $(rule /api api)" # the older route wins a tie
    init 1 && says 'requests for /api would follow the rule for api'
}
test_a_catch_all_replaces_more_matches_than_a_rule_takes() {
    local web='backendRefs: [{name: web, port: 80}]' matches
    matches=$(printf '{path: {type: PathPrefix, value: /api/%d}},' {1..64})
    app && http_route "{matches: [$matches], $web}, {$web}"
    init 0 && does_not_say 'prefix: /api' && says 'no other route of the host would take their paths'
    sed -i 's/name: site/name: web/' app.yaml # the operator takes this route over
    init 0 && says 'no other route of the host would take their paths'
    app && http_route "{matches: [$matches], $web}, {matches: [{path: {value: /api}}], backendRefs: [{name: api, port: 80}]}, {$web}"
    init 1 && says 'requests for /api/1 would follow the rule for api'
}
test_istio_would_prefer_the_rules_that_stay() {
    rules() { # PREFIX=BACKEND...
        local rule list=
        for rule; do list+="{match: [{uri: {prefix: ${rule%=*}}}], route: [{destination: {host: ${rule#*=}}}]},"; done
        app && virtual_service "hosts: [a.test], gateways: [public], http: [$list]"
    }
    rules /api/v2=web /api=legacy
    init 1 && says 'requests for /api/v2 would follow the rule for legacy' && does_not_say 'Initialized, delete'
    init 0 --provider kubernetes
    rules /api/auth=web /api=legacy /=web
    init 1 && says 'requests for /api/auth would follow'
    rules /api/v2=legacy /api=web && init 0
    rules /shop=web /api=legacy && init 0
    rules /api=web /=legacy && init 0 # a catch-all comes last in any case
}

run_cases
