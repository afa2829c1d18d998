#!/usr/bin/env bash
# CM785 reports a built-in metric that never has a value, and stays silent if the proxy can count the new version.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/cart.sh
. "$root/tests/support/cart.sh"

warnings() { # COUNT SED-SCRIPT
    cart "$2" >app.yaml
    exits 0 "$coalmine" check app.yaml
    equals "$2: $(grep -c '\[CM785\]' "$out")" "$2: $1"
}
blue_green='s/stepWeights.*/iterations: 5/'
own_series='3s|}|, annotations: {coalmine.dev/series: http_requests_total}}|'
load='s/pre-rollout/rollout/; s/type: bash, //; s/curl -f/hey -z 1m -q 10 -c 2/'

test_an_ingress_counts_nothing_in_blue_green() {
    warnings 1 "$blue_green; s/istio/traefik/"
    warnings 1 "$blue_green; s/istio/contour/; $load"
    does_not_say 'send the load to the ingress'
    warnings 0 "$blue_green; s/istio/contour/; $load; $own_series"
    exits 0 "$coalmine" check --fail-on warning app.yaml
    exits 0 "$coalmine" test --require-expect app.yaml
}

test_weights_matches_a_mesh_and_a_preview_route_are_counted() {
    warnings 0 s/istio/contour/
    warnings 0 "$blue_green"
    warnings 0 "$blue_green; s/istio/contour/; s/stepWeightPromotion.*/match: [{headers: {x-beta: {exact: a}}}]/"
    warnings 0 "$blue_green; s/istio/contour/; \$a--- {apiVersion: projectcontour.io/v1, kind: HTTPProxy, metadata: {name: preview, namespace: shop}, \
spec: {virtualhost: {fqdn: preview.test}, routes: [{services: [{name: cart-canary, port: 80}]}]}}"
}

test_an_operator_for_linkerd_reads_the_mesh_behind_any_ingress() {
    echo 'provider: linkerd' >.coalmine.yaml
    warnings 0 "$blue_green; s/istio/contour/; $load"
}

test_the_hint_for_an_impossible_ab_test_keeps_the_metrics_counted() {
    cart "$blue_green; s/istio/traefik/; s/stepWeightPromotion.*/match: [{headers: {x-beta: {exact: a}}}]/" >app.yaml
    exits 1 "$coalmine" check app.yaml
    says 'replace match and iterations with stepWeights'
    sed -i '/ match:/d; s/iterations.*/stepWeights: [20, 40, 50]/' app.yaml
    exits 0 "$coalmine" check --fail-on warning app.yaml
}

test_istio_counts_no_requests_on_a_tcp_port() {
    warnings 1 's/port: 80,/& portName: tcp,/'
    warnings 0 "s/port: 80,/& portName: tcp,/; $own_series"
    warnings 0 's/port: 80,/& portName: tcp, appProtocol: http,/'
    warnings 0 's/port: 80,/& portName: tcp, gateways: [public], hosts: [shop.test],/'
}

test_the_name_in_the_users_service_counts_unless_the_canary_replaces_it() {
    service() { echo "\$a--- {apiVersion: v1, kind: Service, metadata: {name: cart, namespace: shop}, spec: {selector: {app: cart}, ports: [$1]}}"; }
    warnings 1 "$(service '{name: tcp-cart, port: 80}')"
    warnings 1 "$(service '{name: tcp-cart, port: 80}, {name: redis, port: 81}')"
    warnings 0 "$(service '{name: tcp-cart, port: 80}, {name: http, port: 81}')"
    warnings 0 "$(service '{name: http-cart, port: 80}')"
    warnings 0 "s/port: 80,/& portName: http,/; $(service '{name: tcp-cart, port: 80}')"
    warnings 0 "$own_series; $(service '{name: tcp-cart, port: 80}')"
}

run_cases
