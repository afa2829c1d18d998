# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables of `run` and `play`
# Traefik as the gateway, and the ways by which users reach an application.
# shellcheck source=tests/node/templates.sh
. tests/node/templates.sh
providers='gatewayapi, traefik'

fetch_gateways() {
    from_conda traefik=3.6
    image traefik "$(command -v traefik)"
    tests/cluster/crds gateway traefik >"$NODE/crds" || exit 1
}
start_gateways() { must kubectl apply -f tests/node/traefik.yaml; }
await_gateways() { running traefik traefik; }

way_gateway() {
    provider=gatewayapi:v1 url=http://10.96.0.80/ service="hosts: [$host], gatewayRefs: [{name: public, namespace: traefik}]"
    cat <<END
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: $name}
spec: {parentRefs: [{name: public, namespace: traefik}], hostnames: [$host], rules: [{backendRefs: [{name: $name, port: 80}]}]}
END
}
way_templates() { way_gateway && judge_by_templates traefik; }
# The route has a filter, which marks each answer.
way_testers() {
    annotations="coalmine.dev/testers: x-tester=yes, coalmine.dev/step-lengths: 20=manual, coalmine.dev/route-filters: traefik.io/Middleware/$name"
    way_gateway >"$out/plain.yaml"
    sed "s|rules: \[{|&filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: $name}}], |" "$out/plain.yaml"
    echo "---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: $name}, spec: {headers: {customResponseHeaders: {filtered: 'yes'}}}}"
}
testers_get() { # VERSION: thirty times in a row, and through the filter
    [ "$(curl -s --noproxy '*' -m 10 -H "Host: $host" -H 'X-Tester: yes' -w '%header{filtered}\n' "$url?[1-30]" | paste - - | grep -c "^shop $1.yes\$")" = 30 ]
}
step_testers() {
    until_seen "testers to get the old version" testers_get "$serving" && push tested && until_seen "testers to get the new version" testers_get tested &&
        "$BUILD/coalmine" abort "$ns/$name" --reason test && ends Failed && until_seen "testers to be taken back" testers_get "$serving" &&
        rests "$at_rest" "$serving"
}
way_traefik() {
    provider=traefik url=http://10.96.0.80/
    cat <<END
apiVersion: traefik.io/v1alpha1
kind: TraefikService
metadata: {name: $name}
spec: {weighted: {services: [{name: $name, port: 80, weight: 100}]}}
---
apiVersion: traefik.io/v1alpha1
kind: IngressRoute
metadata: {name: $name}
spec: {entryPoints: [web], routes: [{kind: Rule, match: "Host(\`$host\`)", services: [{kind: TraefikService, name: $name}]}]}
END
}
# Blue/green through kube-proxy, which routes connections: so each request gets a new one.
way_service() {
    provider=kubernetes url=http://$(k get service "$name" -o 'jsonpath={.spec.clusterIP}')/ fresh=fresh
    steps="iterations: $ITERATIONS, webhooks: [{name: load, url: 'http://loadtester.test/',
    metadata: {cmd: 'hey -z 1m -q 10 -c 1 -disable-keepalive http://$name-canary.$ns/'}}]"
    [ "$ns" = coalmine ] || steps=${steps/loadtester.test/$(kubectl -n test get service loadtester -o 'jsonpath={.spec.clusterIP}')} # Flagger is no pod
}
