#!/usr/bin/env bash
# `check` and `init` name each filter and policy that a Canary's route would lack, and their advice keeps it.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

to_web='backendRefs: [{name: web, port: 80}]'
login='filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: login}}]'
admin='matches: [{path: {value: /admin}}]'

object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {name: %s, namespace: shop}, spec: {%s}}\n' "$@" >>app.yaml; }
route() { object gateway.networking.k8s.io/v1 HTTPRoute "$1" "parentRefs: [{name: public}], hostnames: [shop.example.com], rules: [$2]"; }
policy() { object gateway.envoyproxy.io/v1alpha1 SecurityPolicy login "targetRefs: [$1]"; }
application() {
    : >app.yaml
    object apps/v1 Deployment web 'replicas: 4, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
      spec: {containers: [{name: web, image: "web:1", ports: [{containerPort: 80}], lifecycle: {preStop: {sleep: {seconds: 10}}}}]}}'
    object v1 Service web 'selector: {app: web}, ports: [{name: http, port: 80}]'
}
canary() { # [ANNOTATIONS [PROVIDER]]
    echo "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: shop, annotations: {${1:-}}},
      spec: {provider: '${2:-gatewayapi:v1}', targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, skipAnalysis: true,
        analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]},
        service: {port: 80, hosts: [shop.example.com], gatewayRefs: [{name: public}]}}}" >canary.yaml
}

test_a_filter_on_a_route_of_another_name_is_named_and_repeated() {
    application
    route front "{$login, $to_web}"
    canary
    exits 0 "$coalmine" check app.yaml canary.yaml
    says 'HTTPRoute front.shop applies ExtensionRef to /'
    says 'coalmine.dev/route-filters: traefik.io/Middleware/login'
    does_not_say 'remove that route'
    exits 1 "$coalmine" render app.yaml canary.yaml
    says 'HTTPRoute front.shop applies ExtensionRef to /'
    says 'coalmine.dev/route-filters: traefik.io/Middleware/login'
    canary 'coalmine.dev/route-filters: traefik.io/Middleware/login'
    exits 0 "$coalmine" render app.yaml canary.yaml
    exits 0 "$coalmine" check app.yaml canary.yaml
    does_not_say CM722
    exits 0 "$coalmine" init app.yaml
    says '    coalmine.dev/route-filters: traefik.io/Middleware/login'
}

test_render_stops_for_a_filter_only_where_the_operator_does() {
    application
    object gateway.networking.k8s.io/v1 GRPCRoute web "parentRefs: [{name: public}], rules: [{$login, $to_web}]"
    canary
    exits 1 "$coalmine" render app.yaml canary.yaml
    says 'GRPCRoute web.shop applies ExtensionRef'
    exits 0 "$coalmine" render --profile flagger-1.44 app.yaml canary.yaml
    sed -i '$s/}$/, status: {phase: Initialized}}/' canary.yaml
    exits 0 "$coalmine" render app.yaml canary.yaml
    application
    route other "{$login, backendRefs: [{name: other, port: 80}]}"
    canary
    exits 0 "$coalmine" render app.yaml canary.yaml
}

test_the_middlewares_of_an_ingress_or_ingress_route_count_too() {
    for kind in Ingress IngressRoute; do
        application
        if [ $kind = Ingress ]; then
            echo '---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web, namespace: shop, annotations: {traefik.ingress.kubernetes.io/router.middlewares: shop-login@kubernetescrd}},
  spec: {rules: [{host: shop.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}' >>app.yaml
        else
            object traefik.io/v1alpha1 IngressRoute web "routes: [{match: 'Host(\"shop.example.com\")', middlewares: [{name: login}], services: [{name: web, port: 80}]}]"
        fi
        exits 1 "$coalmine" init app.yaml --gateway public
        says "$kind web.shop applies a middleware to /"
        says 'route-filters: traefik.io/Middleware/login; write none there'
        if [ $kind = Ingress ]; then # the operator reads no IngressRoutes
            canary
            exits 1 "$coalmine" render app.yaml canary.yaml
            says 'Ingress web.shop applies a middleware to /'
        fi
        for value in none traefik.io/Middleware/login; do
            canary "coalmine.dev/route-filters: $value"
            exits 0 "$coalmine" check app.yaml canary.yaml
            does_not_say CM722
        done
        exits 0 "$coalmine" init app.yaml
    done
}

test_init_keeps_the_filters_when_only_the_former_canary_has_them() {
    application
    canary 'coalmine.dev/route-filters: traefik.io/Middleware/login'
    exits 0 "$coalmine" init app.yaml canary.yaml --provider gatewayapi:v1
    says 'coalmine.dev/route-filters: traefik.io/Middleware/login'
}

test_rules_that_differ_in_their_filters_lead_to_steps_by_pods() {
    application
    route front "{$admin, $login, $to_web}, {$to_web}"
    exits 1 "$coalmine" init app.yaml
    says 'run init with --provider kubernetes'
    says "once the Canary is Initialized and has this route's filters, delete"
    exits 0 "$coalmine" init app.yaml --provider kubernetes
    says 'coalmine.dev/weight-by: pods'
    canary
    exits 0 "$coalmine" check app.yaml canary.yaml
    says 'but keep each rule with a name, or with a filter'
}

test_a_policy_on_a_route_of_another_name_is_named_until_it_names_both() {
    application
    route front "{$to_web}"
    cp app.yaml without.yaml
    policy '{kind: HTTPRoute, name: front}'
    exits 1 "$coalmine" init app.yaml
    says 'let it, or a copy in namespace shop, name HTTPRoute web'
    says 'and SecurityPolicy login names HTTPRoute web, delete HTTPRoute front'
    canary
    exits 0 "$coalmine" check app.yaml canary.yaml
    says CM737
    says 'SecurityPolicy login attaches to it, and must first name HTTPRoute web too'
    cp without.yaml app.yaml
    policy '{kind: HTTPRoute, name: front}, {kind: HTTPRoute, name: web}'
    exits 0 "$coalmine" init app.yaml
}

test_a_policy_that_selects_a_route_by_its_labels_is_named() {
    application
    route front "{$to_web}"
    object gateway.envoyproxy.io/v1alpha1 SecurityPolicy login 'targetSelectors: [{kind: HTTPRoute, matchLabels: {login: sso}}]'
    exits 0 "$coalmine" init app.yaml
    does_not_say SecurityPolicy
    sed -i 's/name: front,/& labels: {login: sso},/' app.yaml
    exits 1 "$coalmine" init app.yaml
    says 'SecurityPolicy login.shop is for HTTPRoute front'
    says 'and SecurityPolicy login names HTTPRoute web, delete HTTPRoute front'
    canary
    exits 0 "$coalmine" check app.yaml canary.yaml
    says 'into spec.service.apex.labels'
    sed -i 's/port: 80,/& apex: {labels: {login: sso}},/' canary.yaml
    exits 0 "$coalmine" check app.yaml canary.yaml
    does_not_say SecurityPolicy.login
    canary
    sed -i 's/name: front,/name: web,/' app.yaml # a route that is taken over keeps its labels
    exits 0 "$coalmine" check app.yaml canary.yaml
    does_not_say CM737
}

test_a_policy_on_a_named_rule_is_named() {
    application
    route web "{name: admin, $admin, $to_web}, {$to_web}"
    policy '{kind: HTTPRoute, name: web, sectionName: admin}'
    exits 1 "$coalmine" init app.yaml
    says 'has the name admin on its rule for /admin'
    says 'SecurityPolicy login.shop is for rule admin of HTTPRoute web'
}

test_a_route_with_a_longer_path_keeps_its_policy() {
    application
    route admin "{$admin, $to_web}"
    policy '{kind: HTTPRoute, name: admin}'
    canary
    exits 0 "$coalmine" check app.yaml canary.yaml
    does_not_say CM737
    says 'remove that rule; SecurityPolicy login attaches to it'
}

test_no_advice_removes_a_route_whose_policy_is_in_another_namespace() {
    application
    route front '{backendRefs: [{name: web, namespace: shop, port: 80}]}'
    object gateway.envoyproxy.io/v1alpha1 SecurityPolicy login 'jwt: {}, targetRefs: [{kind: HTTPRoute, name: front}]'
    object example.com/v1 Quota limit 'targetRef: {kind: HTTPRoute, name: front}'
    sed -i -E '/kind: (HTTPRoute|SecurityPolicy|Quota), meta/s/namespace: shop/namespace: edge/; s/name: public/&, namespace: shop/' app.yaml
    exits 1 "$coalmine" init app.yaml
    says 'and a copy of SecurityPolicy login in namespace shop names HTTPRoute web and a copy of Quota limit'
    canary
    exits 0 "$coalmine" check app.yaml canary.yaml
    says 'SecurityPolicy login.edge is for HTTPRoute front'
    says 'SecurityPolicy login attaches to it, and a copy in namespace shop must first name HTTPRoute web; Quota limit attaches'
    exits 1 "$coalmine" render app.yaml canary.yaml
    object gateway.envoyproxy.io/v1alpha1 SecurityPolicy login 'jwt: {}, targetRefs: [{kind: HTTPRoute, name: web}]'
    object example.com/v1 Quota limit 'targetRef: {kind: HTTPRoute, name: web}'
    exits 0 "$coalmine" check app.yaml canary.yaml
    says 'remove that route'
    does_not_say 'attaches to it' && does_not_say CM737
    exits 0 "$coalmine" render app.yaml canary.yaml
}

test_advice_to_split_a_route_names_its_policies() {
    local warning='before you move a rule to another route, attach SecurityPolicy login to that route too'
    application
    route web "{$admin, timeouts: {request: 5s}, $to_web}, {$to_web}"
    canary
    exits 0 "$coalmine" check app.yaml canary.yaml
    says CM722 && does_not_say 'before you move'
    policy '{kind: HTTPRoute, name: web}'
    exits 0 "$coalmine" check app.yaml canary.yaml
    says "$warning"
    exits 1 "$coalmine" render app.yaml canary.yaml
    says "$warning"
}

# Print the file and line of each finding of this rule.
places() { "$coalmine" check -o json ./*.yaml | jq -r --arg id "$1" '.findings[] | select(.id == $id) | "\(.file):\(.line)"' | xargs; }

test_a_policy_is_reported_at_its_reference_whatever_the_files_lack() {
    local edit
    for edit in '' 's/, namespace: shop//' 's/namespace: shop/namespace: "${NS}"/' 's/^{apiVersion: flagger[^,]*,/& status: {phase: Succeeded},/'; do
        : >app.yaml
        object example.com/v1 Quota limit 'targetRefs: [
          {kind: Service, name: web, sectionName: http},
          {kind: HTTPRoute, name: web, sectionName: admin}]'
        canary
        sed -i "$edit" canary.yaml
        [[ $edit != *NS* ]] || sed -i "$edit" app.yaml
        equals "$(places CM720) $(places CM737)" './app.yaml:3 ./app.yaml:4'
    done
    canary '' linkerd
    equals "$(places CM720)" ./app.yaml:3
}

test_a_deployment_without_labels_hides_no_policy() {
    : >app.yaml
    object apps/v1 Deployment web 'replicas: 4'
    object v1 Service web 'selector: {app: web}, ports: [{name: http, port: 80}]'
    policy '{kind: Service, name: web}'
    canary
    equals "$(places CM720)" ./app.yaml:6
}

test_a_policy_of_a_grpc_route_is_lost_to_an_http_route() {
    application
    object gateway.networking.k8s.io/v1 GRPCRoute calls "parentRefs: [{name: public}], hostnames: [shop.example.com], rules: [{$to_web}]"
    policy '{kind: GRPCRoute, name: calls}'
    canary
    equals "$(places CM737)" ./app.yaml:9
}

test_an_object_of_any_kind_that_names_the_service_is_named() {
    application
    route web "{$to_web}"
    object gateway.k8s.aws/v1beta1 TargetGroupConfiguration pods 'targetReference: {name: web}'
    object example.com/v1 Quota limit 'targetRef: {kind: Service, name: web}'
    object example.com/v1 Other knative 'targetRef: {group: serving.knative.dev, kind: Service, name: web}'
    exits 1 "$coalmine" init app.yaml
    says 'TargetGroupConfiguration pods.shop is for Service web'
    says 'Quota limit.shop is for Service web'
    does_not_say knative
}

add_metadata() { sed -i "s|kind: $1, metadata: {|&$2, |" app.yaml; } # KIND MEMBERS
rendered() { "$coalmine" render app.yaml new.yaml -o json | jq -r ".. | select(.kind? == \"$1\" and .metadata.name == \"$2\") | .metadata.$3"; }

test_init_repeats_the_plugins_of_kong_and_the_waypoint() {
    application
    route front "{$to_web}"
    add_metadata Service 'annotations: {konghq.com/plugins: login}, labels: {istio.io/use-waypoint: w, istio.io/ingress-use-waypoint: "true"}'
    add_metadata HTTPRoute 'annotations: {konghq.com/plugins: "limit, cors"}'
    canary
    exits 1 "$coalmine" check --fail-on warning app.yaml canary.yaml
    says 'Service web has the annotation konghq.com/plugins=login and the label istio.io/use-waypoint=w and the label istio.io/ingress-use-waypoint=true'
    says 'HTTPRoute front.shop applies the Kong plugin limit'
    does_not_say 'remove that route'
    exits 0 "$coalmine" init app.yaml
    does_not_say 'which lack'
    does_not_say 'without these settings'
    cp "$out" new.yaml
    for name in web-primary web-canary; do
        equals "$(rendered Service $name 'annotations["konghq.com/plugins"]')" login
        equals "$(rendered Service $name 'labels["istio.io/ingress-use-waypoint"]')" true
    done
    equals "$(rendered HTTPRoute web 'annotations["konghq.com/plugins"]')" limit,cors,login
}

test_the_plugins_of_an_ingress_or_of_a_longer_path_count_too() {
    application
    route admin "{$admin, $to_web}"
    object networking.k8s.io/v1 Ingress old 'rules: [{http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]'
    add_metadata HTTPRoute 'annotations: {konghq.com/plugins: admins}'
    add_metadata Ingress 'annotations: {konghq.com/plugins: login}'
    canary
    exits 0 "$coalmine" check app.yaml canary.yaml
    says 'Ingress old.shop applies the Kong plugin login'
    says "remove that rule, but only after the Canary's route has its annotation konghq.com/plugins"
}

test_init_lists_other_metadata_except_that_of_deploy_tools() {
    local tools='meta.helm.sh/release-name: a, argocd.argoproj.io/sync-wave: "1", kustomize.toolkit.fluxcd.io/prune: disabled'
    for name in front web; do
        application
        route $name "{$to_web}"
        add_metadata Service "annotations: {example.com/oidc: a, $tools}, labels: {app: web, app.kubernetes.io/managed-by: Helm, tier: public}"
        add_metadata HTTPRoute "annotations: {example.com/sso: b, $tools}"
        exits 0 "$coalmine" init app.yaml
        says 'web-canary, which lack: annotation example.com/oidc, label tier [CM739]'
        says "settings of HTTPRoute $name: annotation example.com/sso [CM739]"
    done
    exits 0 "$coalmine" init app.yaml --provider kubernetes
    says 'creates Service web in a new cluster without: annotation example.com/oidc, label tier [CM739]'
    exits 0 "$coalmine" init app.yaml --in-place
    does_not_say example.com/
}

test_init_names_a_way_to_keep_retries() {
    application
    route front "{$to_web, retry: {attempts: 3}}"
    exits 1 "$coalmine" init app.yaml
    says "lacks this route's retry; use a policy of your gateway for that, or run init with --provider kubernetes"
    exits 0 "$coalmine" init app.yaml --provider kubernetes
}

test_a_near_miss_among_the_filters_is_a_warning() {
    application
    object traefik.io/v1alpha1 Middleware login ''
    object traefik.io/v1alpha1 Middleware limits ''
    object traefik.io/v1alpha1 Middleware limit ''
    for value in traefik.io/Middleware/logn traefik.io/Middelware/login traefik/Middleware/login traefik.containo.us/Middleware/login; do
        canary "coalmine.dev/route-filters: $value"
        exits 0 "$coalmine" check app.yaml canary.yaml
        says "did you mean 'traefik.io/Middleware/login'?"
    done
    canary 'coalmine.dev/route-filters: traefik/Middleware/logn' # two mistakes
    exits 0 "$coalmine" check app.yaml canary.yaml
    says "did you mean 'traefik.io/Middleware/login'?"
    canary 'coalmine.dev/route-filters: example.com/Middleware/logn'
    exits 0 "$coalmine" check app.yaml canary.yaml
    does_not_say CM738
    for name in login login2 limit from-a-chart; do
        canary "coalmine.dev/route-filters: traefik.io/Middleware/$name"
        exits 0 "$coalmine" check app.yaml canary.yaml
        does_not_say CM738
    done
}

test_a_wrong_value_is_an_error() {
    for value in login Middleware/login traefik.io/middleware/login traefik.io/Middleware/ a/B/c/d 'none, a/B/c'; do
        canary "coalmine.dev/route-filters: '$value'"
        exits 1 "$coalmine" check canary.yaml
        says 'is not GROUP/KIND/NAME'
    done
    canary "coalmine.dev/route-filters: '$(printf 'a/B/c%d, ' $(seq 11))'"
    exits 1 "$coalmine" check canary.yaml
    says 'more than 10 filters'
    canary 'coalmine.dev/route-filters: a/B/c' istio
    exits 1 "$coalmine" check canary.yaml
    says 'only routes of the Gateway API have filters'
}

run_cases
