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
init() { exits "$1" "$coalmine" init app.yaml "${@:2}"; } # EXIT_CODE OPTION...

test_an_included_proxy_serves_only_the_path_of_the_route() {
    app && proxy 'conditions: [{prefix: /api}], services: [{name: web, port: 80}]'
    init 0 && says 'includes: [{name: web}]' && says 'prefix: /api'
    app && proxy 'conditions: [{prefix: /api}], services: [{name: web, port: 80}]}, {services: [{name: web, port: 80}]'
    init 0 && says "replace only this Service's first route"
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

run_cases
