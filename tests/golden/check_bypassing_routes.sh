#!/usr/bin/env bash
# What `check` and `explain` say of routes past the weights, of mirrors, and of Datadog's queries.
set -u
coalmine=${BUILD:-build}/coalmine failed=0

canary() { # PROVIDER SERVICE ANALYSIS
    echo "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: shop}, spec: {provider: '$1',
      targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80, $2}, analysis: {interval: 1m, threshold: 3, $3}}}"
}
object() { # API KIND NAMESPACE/NAME SPEC
    echo "--- {apiVersion: $1, kind: $2, metadata: {name: ${3#*/}, namespace: '${3%/*}'}, spec: {$4}}"
}
finds() { # COUNT RULE WHAT OBJECT...
    local found
    found=$(printf '%s\n' "${@:4}" | "$coalmine" check - 2>&1 | grep -c "\[$2\]")
    [ "$found" = "$1" ] || { echo "FAILED - $3: $found findings of $2, expected $1"; failed=1; }
}
virtual_service() { # NAMESPACE/NAME DESTINATION
    object networking.istio.io/v1 VirtualService "$1" "hosts: [shop.test], gateways: [infra/web], http: [{route: [{destination: {$2}}]}]"
}
gateway_route() { # KIND NAME HOST
    object gateway.networking.k8s.io/v1 "$1" "shop/$2" "hostnames: [$3], parentRefs: [{name: public}], rules: [{backendRefs: [{name: web, port: 80}]}]"
}

istio=$(canary istio '' 'stepWeights: [10]')
gateway=$(canary gatewayapi:v1 'hosts: [shop.test], gatewayRefs: [{name: public}]' 'stepWeights: [10]')
finds 1 CM735 'a public route' "$istio" "$(virtual_service shop/public 'host: web')"
finds 1 CM735 'one in another namespace' "$istio" "$(virtual_service infra/public 'host: web.shop.svc.cluster.local')"
finds 0 CM735 'a namesake of the Service' "$istio" "$(virtual_service infra/public 'host: web')"
finds 0 CM735 'a host on the internet' "$istio" "$(virtual_service shop/public 'host: web.shop.example')"
finds 0 CM735 'another port' "$istio" "$(virtual_service shop/public 'host: web, port: {number: 9090}')"
finds 0 CM735 'the route that is taken over' "$istio" "$(virtual_service shop/web 'host: web')"
finds 1 CM735 'another kind with the same name' "$istio" "$(gateway_route HTTPRoute web shop.test)"
finds 1 CM735 'gRPC at another host' "$gateway" "$(gateway_route GRPCRoute api api.test)"
finds 2 CM735 'two routes' "$gateway" "$(gateway_route HTTPRoute a a.test)" "$(gateway_route HTTPRoute b b.test)"
finds 0 CM735 'a route that hides, which is CM723' "$gateway" "$(gateway_route HTTPRoute old shop.test)"

ingress() { object networking.k8s.io/v1 Ingress "shop/$1" "rules: [{http: {paths: [{path: /, backend: {service: {name: web, port: {$2}}}}]}}]"; }
referring() { canary "$1" '' 'stepWeights: [10]' | sed 's/targetRef:/ingressRef: {apiVersion: networking.k8s.io\/v1, kind: Ingress, name: own}, &/'; }
traefik() { object traefik.io/v1alpha1 IngressRoute shop/web "routes: [{match: 'Host(\`a\`)', services: [{$1}]}]"; }
finds 1 CM735 'an Ingress' "$gateway" "$(ingress web 'number: 80')"
finds 1 CM735 'an Ingress that names the port' "$gateway" "$(ingress old 'name: http')"
finds 0 CM735 'an Ingress for another port' "$gateway" "$(ingress old 'name: admin')"
for mesh in istio linkerd kuma; do
    finds 1 CM735 "an Ingress beside $mesh" "$(canary $mesh '' 'stepWeights: [10]')" "$(ingress old 'number: 80')"
    for setting in 'service-upstream: "true"' 'upstream-vhost: web.shop.svc' 'configuration-snippet: "proxy_set_header l5d-dst-override web;"'; do
        finds 0 CM735 "one with $setting" "$(canary $mesh '' 'stepWeights: [10]')" \
            "$(ingress "old, annotations: {nginx.ingress.kubernetes.io/$setting}" 'number: 80' | sed "s|namespace: '.*'}|namespace: shop}|")"
    done
done
finds 0 CM735 'a Gateway that may be in the mesh' "$(canary linkerd '' 'stepWeights: [10]')" "$(gateway_route HTTPRoute a a.test)"
finds 0 CM735 'no weights of a router' "$(canary kubernetes '' 'iterations: 3')" "$(ingress old 'number: 80')"
finds 0 CM735 'the Ingress of the Canary' "$(referring skipper)" "$(ingress own 'number: 80')"
finds 1 CM735 'a second Ingress' "$(referring skipper)" "$(ingress own 'number: 80')" "$(ingress old 'number: 80')"
finds 0 CM735 'a second one of ingress-nginx' "$(referring nginx)" "$(ingress old 'number: 80')"
finds 1 CM735 'an HTTPRoute beside ingress-nginx' "$(referring nginx)" "$(gateway_route HTTPRoute a a.test)"
finds 1 CM735 'an IngressRoute' "$(canary traefik '' 'stepWeights: [10]')" "$(traefik 'name: web, port: 80')"
finds 0 CM735 'one to the TraefikService' "$(canary traefik '' 'stepWeights: [10]')" "$(traefik 'name: web, kind: TraefikService')"
gloo() { # DESTINATION
    object gateway.solo.io/v1 VirtualService gloo/public "virtualHost: {domains: [shop.test], routes: [{routeAction: {single: {$1}}}]}"
}
table=$(canary gloo '' 'stepWeights: [10]')
finds 1 CM735 "Gloo's route to the Service" "$table" "$(gloo 'kube: {ref: {name: web, namespace: shop}, port: 80}')"
finds 1 CM735 'one to its discovered Upstream' "$table" "$(gloo 'upstream: {name: shop-web-80}')"
finds 0 CM735 'one to that of another port' "$table" "$(gloo 'upstream: {name: shop-web-9090}')"
finds 0 CM735 'one to that of the primary' "$table" "$(gloo 'upstream: {name: shop-web-primary-80}')"

# `init` names each route once: in its advice, or else with the words of `check`.
app="$(object apps/v1 Deployment shop/web 'selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
    spec: {containers: [{name: web, image: web:1, ports: [{containerPort: 80}]}]}}')"
service=$(object v1 Service shop/web 'selector: {app: web}, ports: [{port: 80}]')
init_names() { # ROUTE PROVIDER OBJECT...
    local found
    found=$(printf '%s\n' "$app" "${@:3}" | "$coalmine" init - --provider "$2" 2>&1 | grep -cE "$1 leads to|requests through ${1% *} ${1#*/} ")
    [ "$found" = 1 ] || { echo "FAILED - init names $1 beside $2 $found times"; failed=1; }
}
init_names 'VirtualService gloo/public' gloo "$service" "$(gloo 'kube: {ref: {name: web, namespace: shop}, port: 80}')"
init_names 'VirtualService gloo/public' gloo "$service" "$(gloo 'upstream: {name: shop-web-80}')"
init_names 'Ingress shop/old' traefik "$service" "$(ingress old 'number: 80')"
init_names 'Ingress shop/old' traefik "$(ingress old 'number: 80')"

mirror=$(canary gatewayapi:v1 'gatewayRefs: [{name: public, namespace: infra}]' 'iterations: 3, mirror: true')
of_class() { object gateway.networking.k8s.io/v1 Gateway infra/public "gatewayClassName: $1"; }
class() { object gateway.networking.k8s.io/v1 GatewayClass "/$1" "controllerName: $2"; }
finds 1 CM736 'by the name of the class' "$mirror" "$(of_class traefik)"
finds 1 CM736 'by its controller' "$mirror" "$(of_class edge)" "$(class edge traefik.io/gateway-controller)"
finds 0 CM736 'another controller' "$mirror" "$(of_class traefik)" "$(class traefik istio.io/gateway-controller)"
finds 0 CM736 'no Gateway' "$mirror"

on_set() { canary gatewayapi:v1 "gatewayRefs: [{kind: ListenerSet, name: public}]" 'iterations: 3, mirror: true'; }
listener_set() { object gateway.networking.k8s.io/v1 ListenerSet "$1/public" "parentRef: {name: public, ${2-}}"; } # NAMESPACE [MORE OF ITS PARENT]
finds 1 CM736 'through a ListenerSet' "$(on_set)" "$(listener_set shop 'namespace: infra')" "$(of_class traefik)"
finds 0 CM736 'a ListenerSet of a Gateway in its own namespace' "$(on_set)" "$(listener_set shop)" "$(of_class traefik)"
finds 1 CM627 'a ListenerSet in another namespace' "$(on_set)" "$(listener_set infra)"
finds 0 CM627 'a Gateway with the name of the ListenerSet' "$(on_set)" "$(of_class traefik)"
finds 1 CM719 'two Canaries on a ListenerSet' "$(on_set)" "$(on_set | sed s/web/api/g)"
finds 0 CM719 'one on a Gateway of that name' "$(on_set)" "$(on_set | sed 's/web/api/g; s/ListenerSet/Gateway/')"

judged=$(canary istio '' 'stepWeights: [10], metrics: [{name: e, interval: 1m, templateRef: {name: e}, thresholdRange: {max: 1}}]')
datadog() { object flagger.app/v1beta1 MetricTemplate shop/e "provider: {type: datadog, secretRef: {name: dd}}, query: 'sum:errors{$1:{{ target }}}'"; }
finds 1 CM413 'the service of Datadog' "$judged" "$(datadog service)"
finds 0 CM413 'the Deployment' "$judged" "$(datadog kube_deployment)"
printf '%s\n' "$judged" "$(datadog kube_deployment)" | "$coalmine" explain - | grep -q 'may read other values from datadog' ||
    { echo 'FAILED - explain does not say that Flagger reads Datadog differently'; failed=1; }
exit $failed
