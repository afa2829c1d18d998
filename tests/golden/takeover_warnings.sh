#!/usr/bin/env bash
# Behind Istio, Gloo or another controller than ingress-nginx, a Canary cuts off no caller without a warning.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

# Each function writes one file, and replaces the last version of it.
object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {namespace: test, name: %s}, spec: {%s}}\n' "$@"; }
application() { # [PORT [CONTAINER [ANNOTATIONS]]]
    {
        object apps/v1 Deployment web "replicas: 4, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web, team: shop}},
          spec: {containers: [{name: app, image: 'web:v1', ${2-}}]}}"
        object v1 Service "web, annotations: {${3-}}" "selector: {app: web}, ports: [{port: 80, ${1-name: http}}]"
    } >app.yaml
}
canary() { # PROVIDER [SERVICE [SPEC]]; reads $steps and $notes
    object flagger.app/v1beta1 Canary "web, annotations: {${notes-}}" "provider: $1, revertOnDeletion: true, service: {port: 80, ${2-}},
      targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, analysis: {interval: 1m, threshold: 3, ${steps-stepWeights: [25, 50]},
        metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}, ${3-}" >canary.yaml
}
finds() { # RULES: the warnings of `check` across objects
    exits 0 "$coalmine" check --profile "${profile-default}" ./*.yaml -o json
    [ "$(jq -r '[.findings[] | select(.severity != "info").id | select(startswith("CM7"))] | sort | join(" ")' "$out")" = "$1" ] ||
        fail "expected '$1' in: $(cat "$out" ./*.yaml)"
}
init() { rm -f canary.yaml && exits "$1" "$coalmine" init ./*.yaml "${@:2}"; } # CODE [OPTION]...
# Run the operator with pods that start slowly. The Service must keep its pods through the takeover. `says` then searches the trace.
life() { # TIMELINE [EXPECT]; reads $profile
    printf 'life: v1\nuntil: 30m\nworld: {startup: 40s}\noperator: {profile: %s}\ntimeline: [%s]\nexpect: {states: [%s], %s}\n' \
        "${profile-default}" "$1" "$(printf '{at: %ds, serving: {above: 3}}, ' {45..195..10} 1190)" "${2-}" | cat - ./*.yaml >life.yml
    exits 0 "$coalmine" swarm --trace life.yml
}
serve() { # FILE...: start a simulated cluster, write its kubeconfig, and set $url
    mkfifo url
    "$coalmine" cluster --port 0 --apply "$root/crds" "${@/#/--apply=}" --write-kubeconfig kubeconfig >url &
    trap 'kill $(jobs -p)' EXIT
    exec 3<url
    read -r line <&3
    url=$(grep -o 'http://[0-9.:]*' <<<"$line")
}
create() { jq -n "{apiVersion: \"$1\", $3}" | curl -fsS "$url/apis/$1/$2" -H 'Content-Type: application/json' -d @-; } # VERSION PATH FIELDS
# `init` reads the profile from the operator's Deployment, and `check` from its option.
flaggers_profile() { object apps/v1 Deployment coalmine 'template: {spec: {containers: [{name: coalmine, args: [--profile=flagger-1.44]}]}}' >operator.yaml; profile=flagger-1.44; }
release='{at: 10m, deploy: v2}' deletion='{at: 20m, delete: true}'

test_a_single_writer_is_reported_and_not_rendered() {
    canary istio && application 'name: http' 'volumeMounts: [{name: data, mountPath: /data}]'
    sed -i 's/replicas: 4/replicas: 1, strategy: {type: Recreate}/; s/spec: {containers/spec: {volumes: [{name: data, persistentVolumeClaim: {claimName: db}}], containers/' app.yaml
    exits 0 "$coalmine" check ./*.yaml && says 'PersistentVolumeClaim db at the same time [CM718]'
    exits 1 "$coalmine" render ./*.yaml && says 'PersistentVolumeClaim db at the same time'
    exits 0 "$coalmine" render --profile flagger-1.44 ./*.yaml
    sed -i 's/mountPath/readOnly: true, &/' app.yaml
    exits 0 "$coalmine" check ./*.yaml && does_not_say CM718
    exits 0 "$coalmine" render ./*.yaml
}
test_a_calico_policy_that_misses_the_primary_is_not_rendered() {
    application && canary istio
    object projectcalico.org/v3 NetworkPolicy callers "selector: \"app == 'web'\"" >policy.yaml
    exits 1 "$coalmine" render ./*.yaml && says "Calico's NetworkPolicy callers.test selects app=web but not web-primary"
    object projectcalico.org/v3 NetworkPolicy callers "selector: \"app in {'web', 'web-primary'}\"" >policy.yaml
    exits 0 "$coalmine" render ./*.yaml
}
test_a_waypoints_policy_is_copied_for_a_new_primary() {
    application && canary istio
    object security.istio.io/v1 AuthorizationPolicy paths "targetRefs: [{kind: Service, group: '', name: web}]" >policy.yaml
    exits 0 "$coalmine" render ./*.yaml && says 'name: paths-web-primary'
    finds ''
    profile=flagger-1.44 finds CM720
}
test_a_discovered_port_of_a_load_balancer_is_not_rendered() {
    application 'name: http' 'ports: [{name: http, containerPort: 80}, {name: admin, containerPort: 9901}]' && canary istio 'portDiscovery: true'
    sed -i 's/selector: {app: web}, ports/type: LoadBalancer, &/' app.yaml
    exits 1 "$coalmine" render ./*.yaml && says 'portDiscovery opens port 9901'
    finds CM746
}
test_the_scheme_of_a_traefik_service_is_kept() {
    application 'name: https, appProtocol: grpc' && canary traefik 'portName: https'
    exits 0 "$coalmine" check ./*.yaml && says CM633
    object traefik.io/v1alpha1 TraefikService web 'weighted: {services: [{name: web, port: 80}]}' >route.yaml
    exits 0 "$coalmine" check ./*.yaml && does_not_say CM633
    exits 0 "$coalmine" render ./*.yaml && says 'scheme: https'
}

test_only_an_authenticating_policy_replaces_one() {
    policy() { object gateway.envoyproxy.io/v1alpha1 SecurityPolicy "$1" "targetRefs: [{kind: HTTPRoute, name: $2}], $3: {}" >"$1.yaml"; } # NAME ROUTE FIELD
    application && canary gatewayapi:v1 'gatewayRefs: [{name: public}], hosts: [shop.test]'
    object gateway.networking.k8s.io/v1 HTTPRoute shop 'parentRefs: [{name: public}], hostnames: [shop.test], rules: [{backendRefs: [{name: web, port: 80}]}]' >route.yaml
    policy login shop jwt
    policy other web cors && finds 'CM723 CM737' && exits 1 "$coalmine" render ./*.yaml
    policy other web oidc && finds CM723 && exits 0 "$coalmine" render ./*.yaml
}

# ---- Istio ----

virtual_service() { object networking.istio.io/v1beta1 VirtualService "$1" "$2, http: [{route: [{destination: {host: $1}}], ${3-}}]" >"route-$1.yaml"; } # NAME PLACES [RULE]
repeated() { virtual_service web "$1" "$2" && canary istio "$1, $2"; }                                                                                    # PLACES RULE
public='hosts: [shop.test, www.test], gateways: [public]' both='hosts: [shop.test], gateways: [public, mesh]' shop='match: [{uri: {prefix: /shop/}}]'

test_a_takeover_keeps_paths_and_rewrites_from_internal_callers() {
    application
    repeated "$both" "$shop" && finds ''
    equals "$("$coalmine" render -o json ./*.yaml | jq -c '.items[] | select(.kind == "VirtualService").spec.hosts')" '["shop.test"]'
    life "$release" 'promoted: v2, event: keeps its hosts'
    profile=flagger-1.44 life "$release" && does_not_say 'inside the mesh'
    init 0 && does_not_say CM771
}
test_render_takes_over_a_route_in_any_version() {
    local version
    application
    for version in v1alpha3 v1; do
        repeated "$both" "$shop" && sed -i "s/v1beta1/$version/" route-web.yaml
        equals "$("$coalmine" render -o json ./*.yaml | jq -c '.items[] | select(.kind == "VirtualService").spec.hosts')" '["shop.test"]'
        canary istio 'gateways: [public], hosts: [www.test]' && exits 1 "$coalmine" render ./*.yaml && says shop.test
    done
    object gateway.networking.k8s.io/v1beta1 HTTPRoute web 'parentRefs: [{name: public}], hostnames: [shop.test], rules: [{backendRefs: [{name: web, port: 80}]}]' >route-web.yaml
    canary gatewayapi:v1 'gatewayRefs: [{name: public}], hosts: [shop.test]' && exits 0 "$coalmine" render --step 1 ./*.yaml
    canary gatewayapi:v1 'gatewayRefs: [{name: public}], hosts: [www.test]' && exits 1 "$coalmine" render ./*.yaml && says shop.test
}
test_the_option_for_flaggers_profile_reports_what_is_not_copied() {
    application '' 'readinessProbe: {grpc: {port: 80}}' && repeated "$both" "$shop" && finds ''
    exits 0 "$coalmine" check --profile flagger-1.44 ./*.yaml && says CM771 && says CM772
}
test_paths_and_rewrites_for_internal_callers_get_a_warning() {
    application
    repeated "$both" "$shop" && sed -i 's/name: web}/name: shop}/' route-web.yaml && finds 'CM723 CM771'
    flaggers_profile
    repeated 'hosts: [shop.test]' "$shop" && finds CM771 && says 'use replica-based steps'
    repeated "$both" 'rewrite: {uri: /public/}' && finds CM771
    repeated "$both" "$shop" && finds CM771 && says 'of both your route and the Canary'
}
test_routes_that_leave_internal_callers_alone_get_none() {
    application
    repeated "$both" 'rewrite: {uri: /}' && finds ''
    repeated "$both" 'match: [{port: 80}]' && finds ''
    repeated "$both" 'match: [{uri: {prefix: /shop/}, gateways: [public]}]' && finds ''
    virtual_service web "${both/shop.test/shop.test, web}" "$shop" && canary istio "$both, $shop" && finds ''
    rm route-web.yaml && finds ''
}
test_each_remedy_for_internal_callers_installs_and_releases() {
    works() { finds '' && life "$release" 'promoted: v2' && does_not_say 'inside the mesh'; }
    application
    repeated "$public" "$shop" && works
    virtual_service web "$both" "$shop"
    canary istio "${both/shop.test/shop.test, web}, $shop" && works
    canary istio "$both, match: [{uri: {prefix: /shop/}}, {gateways: [mesh]}]" && works
}
test_unnamed_grpc_gets_a_warning() {
    canary istio
    application '' 'ports: [{name: grpc, containerPort: 80}]' && finds ''
    object v1 Service web-primary 'selector: {app: web-primary}, ports: [{name: http, port: 80}]' >old.yaml && finds 'CM709 CM772'
    rm old.yaml && flaggers_profile
    application '' 'readinessProbe: {grpc: {port: 9000}}' && finds ''
    application '' 'ports: [{name: grpc, containerPort: 80}]' && finds CM772
    application '' 'readinessProbe: {grpc: {port: 80}}' && finds CM772
    for setting in 'portName: auto' 'appProtocol: grpc' 'trafficPolicy: {connectionPool: {http: {h2UpgradePolicy: UPGRADE}}}'; do
        canary istio "$setting" && finds ''
    done
    canary kuma && finds ''
}
test_init_keeps_the_detection_of_a_protocol() {
    application ''
    init 0 --provider istio && cp "$out" canary.yaml && finds ''
    equals "$("$coalmine" render -o json canary.yaml app.yaml | jq -r '.items[] | select(.kind == "Service" and .metadata.name == "web-primary").spec.ports[].name')" auto
    canary istio 'portName: auto' && life "$release" 'promoted: v2'
    canary istio && exits 0 "$coalmine" init app.yaml canary.yaml && does_not_say portName
    application '' 'readinessProbe: {httpGet: {port: 80}}'
    init 0 --provider istio && does_not_say portName
}
test_a_conditional_rule_for_the_root_names_its_neighbour() {
    local sticky='stepWeights: [25, 50], sessionAffinity: {cookieName: new}' neighbour
    application
    virtual_service api "$public" 'match: [{uri: {prefix: /api}}]'
    canary istio "$public" && finds ''
    steps='iterations: 3, match: [{sourceLabels: {app: cron}}]' canary istio "$public" && finds ''
    steps=$sticky canary istio "$public, match: [{uri: {exact: /}}, {uri: {prefix: /shop/}}]" && finds ''
    steps='iterations: 3, match: [{headers: {x-beta: {exact: "1"}}}]' canary istio "$public" && finds CM773
    notes='coalmine.dev/testers: x-tester=yes' canary istio "$public" && finds CM773
    steps=$sticky canary istio "$public" && finds CM773
    life "$release" && does_not_say 'is younger'
    neighbour=$(sed 1d route-api.yaml) && rm route-api.yaml
    life "{at: 5m, apply: $neighbour}, $release" 'promoted: v2, event: loses some requests for shop.test/api'
}
# The operator's route outlives the Canary, so the primary must outlive the route's old backend.
test_the_primary_stays_while_the_route_of_a_deleted_canary_cannot_be_written() {
    local reverts
    for reverts in true false; do
        application && canary istio && sed -i "s/revertOnDeletion: true/revertOnDeletion: $reverts/" canary.yaml
        for status in 403 409 422 500; do
            life "{at: 19m, fail: update VirtualService, status: $status, for: 5m}, $deletion"
            says 'deleted canaries/web'
            grep -qE '^ *0:2[4-9]:.* deleted deployments/web-primary' "$out" || fail "the primary went too early, or never: $(tail -n 40 "$out")"
        done
    done
}
test_only_the_wildcard_rule_that_applies_is_compared() {
    rule() { object networking.istio.io/v1 DestinationRule "$1" "host: '$3', trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}" | sed "s/: test,/: $2,/" >"$1.yaml"; } # NAME NAMESPACE HOST
    application && canary istio
    rule outside test '*.example.com' && rule foreign other '*.local' && finds '' && does_not_say CM739
    rule mesh istio-system '*.local' && finds '' && says 'DestinationRule mesh: trafficPolicy.tls.mode'
    rule near test '*.test.svc.cluster.local' && finds '' && says 'DestinationRule near' && does_not_say 'DestinationRule mesh'
    canary istio 'trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}' && finds '' && does_not_say CM739
}
test_init_names_a_policy_that_may_deny_the_load_tester() {
    application
    while read -r expectation spec; do
        object security.istio.io/v1 AuthorizationPolicy guard "$spec" >policy.yaml
        init 0 --provider istio --load-tester http://loadtester.ci/
        $expectation 'AuthorizationPolicy guard may deny the load tester'
    done <<END
says
says         rules: [{from: [{source: {namespaces: [ingress]}}]}]
says         action: DENY, rules: [{from: [{source: {notNamespaces: [ingress]}}]}]
does_not_say rules: [{}]
does_not_say rules: [{from: [{source: {namespaces: [ci]}}]}]
does_not_say rules: [{from: [{source: {principals: [cluster.local/ns/ci/sa/loadtester]}}]}]
does_not_say selector: {matchLabels: {app: db}}
does_not_say action: DENY, rules: [{to: [{operation: {paths: [/admin]}}]}]
END
}
test_init_follows_a_listener_set_of_a_cluster_to_its_gateway() {
    local api=gateway.networking.k8s.io kind
    application
    printf -- '--- {apiVersion: v1, kind: Namespace, metadata: {name: %s}}\n' test edge infra >first.yaml
    for kind in Gateway ListenerSet HTTPRoute; do
        echo "--- {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: ${kind,,}s.$api},
          spec: {group: $api, scope: Namespaced, names: {kind: $kind, plural: ${kind,,}s},
            versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}"
    done >>first.yaml
    serve first.yaml app.yaml
    create $api/v1 namespaces/infra/gateways 'kind: "Gateway", metadata: {name: "public"}, spec: {gatewayClassName: "azure-alb-external"}'
    create $api/v1 namespaces/edge/listenersets 'kind: "ListenerSet", metadata: {name: "shop"}, spec: {parentRef: {name: "public", namespace: "infra"}}'
    create $api/v1 namespaces/test/httproutes 'kind: "HTTPRoute", metadata: {name: "web"},
      spec: {parentRefs: [{kind: "ListenerSet", name: "shop", namespace: "edge"}], rules: [{backendRefs: [{name: "web", port: 80}]}]}'
    exits 1 "$coalmine" init test/web --kubeconfig kubeconfig
    says "warning: Azure's load balancer routes to pods"
    says 'kind: ListenerSet' && does_not_say 'cannot read'
}

test_check_reads_the_destination_rules_of_a_cluster() {
    application && canary istio
    echo '{apiVersion: v1, kind: Namespace, metadata: {name: test}}
---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: destinationrules.networking.istio.io},
  spec: {group: networking.istio.io, scope: Namespaced, names: {kind: DestinationRule, plural: destinationrules},
    versions: [{name: v1beta1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}' >first.yaml
    serve first.yaml app.yaml
    create networking.istio.io/v1beta1 namespaces/test/destinationrules 'kind: "DestinationRule", metadata: {name: "web"},
      spec: {host: "web", trafficPolicy: {loadBalancer: {consistentHash: {httpHeaderName: "x-user"}}}}'
    exits 0 "$coalmine" check --profile flagger-1.44 --kubeconfig kubeconfig -n test canary.yaml
    says CM720
}

test_check_and_init_read_the_network_plugins_of_a_cluster() {
    local kind group version scope name plural
    application && canary istio
    echo '{apiVersion: v1, kind: Namespace, metadata: {name: test, labels: {team: shop}}}' >first.yml
    while read -r group version scope kind plural; do
        echo "--- {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: $plural.$group},
          spec: {group: $group, scope: $scope, names: {kind: $kind, plural: $plural},
            versions: [{name: $version, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}"
    done >>first.yml <<END
crd.projectcalico.org    v1       Namespaced NetworkPolicy                  networkpolicies
projectcalico.org        v3       Namespaced NetworkPolicy                  networkpolicies
projectcalico.org        v3       Cluster    GlobalNetworkPolicy            globalnetworkpolicies
cilium.io                v2       Cluster    CiliumClusterwideNetworkPolicy ciliumclusterwidenetworkpolicies
policy.networking.k8s.io v1alpha1 Cluster    AdminNetworkPolicy             adminnetworkpolicies
END
    serve first.yml app.yaml
    create networking.k8s.io/v1 namespaces/test/networkpolicies 'kind: "NetworkPolicy", metadata: {name: "callers"}, spec: {podSelector: {matchLabels: {app: "web"}}}'
    for group in crd.projectcalico.org/v1 projectcalico.org/v3; do # Calico's API server shows the stored policy again
        create $group namespaces/test/networkpolicies 'kind: "NetworkPolicy", metadata: {name: "callers"}, spec: {selector: "app == \"web\""}'
    done
    create projectcalico.org/v3 globalnetworkpolicies 'kind: "GlobalNetworkPolicy", metadata: {name: "global"}, spec: {selector: "app == \"web\""}'
    create cilium.io/v2 ciliumclusterwidenetworkpolicies 'kind: "CiliumClusterwideNetworkPolicy", metadata: {name: "wide"}, spec: {endpointSelector: {matchLabels: {app: "web"}}}'
    for name in shop stranger; do
        create policy.networking.k8s.io/v1alpha1 adminnetworkpolicies "kind: \"AdminNetworkPolicy\", metadata: {name: \"$name\"},
          spec: {subject: {pods: {namespaceSelector: {matchLabels: {team: \"$name\"}}, podSelector: {matchLabels: {app: \"web\"}}}}}"
    done
    names_each_once() {
        for name in "Calico's NetworkPolicy callers.test" 'GlobalNetworkPolicy global' 'CiliumClusterwideNetworkPolicy wide' 'AdminNetworkPolicy shop'; do
            [ "$(cat "$out" "$err" | grep -c "$name selects app=web but not web-primary, so it misses")" = 1 ] || fail "not once: $name in $(cat "$out" "$err")"
        done
        does_not_say stranger
    }
    exits 0 "$coalmine" check --kubeconfig kubeconfig -n test canary.yaml && names_each_once
    exits 0 "$coalmine" check --kubeconfig kubeconfig canary.yaml && names_each_once
    exits 1 "$coalmine" init --kubeconfig kubeconfig --provider istio test/web && names_each_once
}

# ---- provider nginx ----

ingress() { # CLASS [ANNOTATIONS]
    object networking.k8s.io/v1 Ingress "web, annotations: {${2-}}" "ingressClassName: $1,
      rules: [{host: shop.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]" >ingress.yaml
    canary nginx '' 'ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}'
}
test_check_and_init_recognise_another_controller() {
    application
    while read -r finding provider class controller annotations; do
        ingress "$class" "$annotations"
        [ "$controller" = - ] || echo $'---\n'"{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: $class}, spec: {controller: $controller}}" >>ingress.yaml
        finds "${finding#-}"
        init 0 && says "provider: $provider"
    done <<END
CM774 kubernetes traefik       -
CM774 kubernetes public        traefik.io/ingress-controller
CM774 kubernetes nginx         nginx.org/ingress-controller
CM774 kubernetes nginx         -                    nginx.org/hsts: x
-     nginx      nginx         -                    nginx.org/hsts: x, nginx.ingress.kubernetes.io/proxy-body-size: 8m
-     nginx      nginx         k8s.io/ingress-nginx nginx.org/hsts: x
-     nginx      nginx         example.com/internal
-     nginx      traefik-nginx -
-     kubernetes traefik       k8s.io/ingress-nginx
END
}
test_a_cluster_is_asked_for_its_ingress_classes_if_the_role_permits() {
    application && ingress nginx
    cat >first.yaml <<END
{apiVersion: v1, kind: Namespace, metadata: {name: test}}
---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: ingressclasses.networking.k8s.io},
  spec: {group: networking.k8s.io, scope: Cluster, names: {kind: IngressClass, plural: ingressclasses},
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
END
    serve first.yaml app.yaml ingress.yaml
    create networking.k8s.io/v1 ingressclasses 'kind: "IngressClass", metadata: {name: "nginx"}, spec: {controller: "nginx.org/ingress-controller"}'
    create rbac.authorization.k8s.io/v1 namespaces/test/roles 'kind: "Role", metadata: {name: "ci"}, rules: [
      {apiGroups: ["apps", "autoscaling", "flagger.app", "keda.sh", "serving.knative.dev"], resources: ["*"], verbs: ["list"]},
      {apiGroups: ["", "networking.k8s.io"], resources: ["services", "secrets", "ingresses"], verbs: ["list"]}]'
    create rbac.authorization.k8s.io/v1 namespaces/test/rolebindings 'kind: "RoleBinding", metadata: {name: "ci"},
      roleRef: {apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "ci"}, subjects: [{kind: "User", name: "ci"}]'
    exits 0 "$coalmine" check --kubeconfig kubeconfig -n test canary.yaml && says CM774
    exits 0 "$coalmine" init --kubeconfig kubeconfig test/web && says 'provider: kubernetes'
    sed -i 's/token: admin/as: ci/' kubeconfig
    exits 0 "$coalmine" check --kubeconfig kubeconfig -n test canary.yaml && does_not_say CM774
    exits 0 "$coalmine" init --kubeconfig kubeconfig test/web && says 'provider: nginx'
}
test_a_release_behind_another_controller_warns_and_ends() {
    application && ingress traefik
    life "$release" 'promoted: v2, event: has the class traefik'
    profile=flagger-1.44 life "$release" && does_not_say 'has the class'
}

# ---- Gloo ----

upstream() { object gloo.solo.io/v1 Upstream "$1" "kube: {serviceName: web, serviceNamespace: test, servicePort: 80, ${2-}}, ${3-}" >upstream.yaml; } # NAME [KUBE [SPEC]]
site() { object gateway.solo.io/v1 VirtualService site "virtualHost: {routes: [{$1}]}" >site.yaml; }
table() { object gateway.solo.io/v1 RouteTable "$1" "routes: [{$2}]" >table.yaml; }
to() { echo "routeAction: {single: {upstream: {name: $1}}}"; }

test_a_route_to_an_upstream_with_a_selector_gets_a_warning() {
    application && site "$(to test-web-80)"
    init 1 && says 'before Gloo 1.22, the selector of Upstream test-web-80'
    init 0 --in-place
    canary gloo
    upstream test-web-80 'selector: {app: web-primary}' && finds CM735
    site "$(to mine)"
    upstream mine 'selector: {team: shop}' && finds ''
    upstream mine 'selector: {app: web}' && finds CM775 && does_not_say 'before Gloo'
    exits 1 "$coalmine" render ./*.yaml && says 'Upstream mine.test misses the primary'
    site "$(to 'mine, namespace: other')" && finds ''
    table web "$(to test-web-80)" && finds ''
}
test_lost_http2_or_tls_gets_a_warning() {
    canary gloo
    application 'name: grpc' '' 'gloo.solo.io/h2_service: "false"' && finds ''
    application 'name: http' '' 'gloo.solo.io/h2_service: "true"' && finds CM776
    application 'name: http' '' "gloo.solo.io/upstream_config: '{\"sslConfig\": {}}'" && finds CM776 && says 'with TLS'
    application && upstream test-web-80 '' 'sslConfig: {sni: web}' && finds ''
    table web "$(to test-web-80)" && finds ''
    flaggers_profile && finds CM776
    canary gloo '' 'upstreamRef: {apiVersion: gloo.solo.io/v1, kind: Upstream, name: test-web-80, namespace: test}' && finds ''
    profile=default && rm table.yaml operator.yaml && application 'name: grpc'
    init 1 --provider gloo && says CM776
}
test_conditions_of_a_delegation_must_be_inherited() {
    local narrow='matchers: [{prefix: /, methods: [GET]}], delegateAction: {ref: {name: web}}'
    application && canary gloo
    site "$narrow, inheritableMatchers: true" && finds ''
    site "${narrow/web/web, namespace: other}" && finds ''
    table middle "$narrow" && site 'delegateAction: {ref: {name: middle}}' && finds CM777
    site 'delegateAction: {ref: {name: middle}}, inheritableMatchers: true' && finds ''
    site "$narrow" && init 1 --provider gloo && says CM777
}
# tests/unit/test_route_backends.c counts the pods at each of these steps.
test_the_guides_order_for_gloo_gets_no_warning() {
    block() { awk -v n="$1" '/^## / { on = $2 == "Gloo" } on && /^```/ { fences++; next } on && fences == 2 * n - 1' "$root/docs/guides/providers.md" | sed 's/: shop/: test/'; }
    application
    { echo --- && block 1; } >upstream.yaml
    canary gloo '' "$(block 3 | grep upstreamRef)"
    for routes in 2 4; do
        printf 'apiVersion: gateway.solo.io/v1\nkind: VirtualService\nmetadata: {name: site, namespace: test}\nspec:\n  virtualHost:\n%s\n' "$(block $routes)" >site.yaml
        finds ''
    done
}

run_cases
