#!/usr/bin/env bash
# Each rule here warns of a setup that fails, and is silent for a similar one that works, and for what `init` writes.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

object() { echo "--- {apiVersion: $1, kind: $2, metadata: {name: $3, namespace: shop}, spec: {$4}}"; } # API KIND NAME SPEC
canary() { # PROVIDER [ANALYSIS [SERVICE [SPEC]]]
    object flagger.app/v1beta1 Canary web "provider: '$1', targetRef: {apiVersion: apps/v1, kind: Deployment, name: web},
      analysis: {interval: 1m, threshold: 2, ${2:-stepWeights: [10, 50]}}, service: {${3:-port: 80}}, ${4-}"
}
deployment() { # CONTAINER
    object apps/v1 Deployment web "replicas: 2, selector: {matchLabels: {app: web}},
      template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: 'web:1', $1}]}}"
}
ab_test() { canary "$1" "iterations: 5, match: [{headers: {$2}}]"; } # PROVIDER HEADERS
finds() { # SEVERITY RULE YAML [OPTION]...: the severity is - for no finding
    "$coalmine" check -o json "${@:4}" - <<<"$3" >found.json 2>"$err" || true
    [ "$(jq -r --arg id "$2" '[.findings[] | select(.id == $id or .id == "CM001").severity] | first // "-"' found.json)" = "$1" ] ||
        fail "expected '$1' for $2 in: $3"$'\n'"$(cat found.json)"
}

test_the_bounds_of_the_primary_replace_those_of_the_autoscaler() {
    scaled() { # PRIMARY AUTOSCALER [KIND API]
        canary istio '' '' "autoscalerRef: {apiVersion: ${4-autoscaling/v2}, kind: ${3-HorizontalPodAutoscaler}, name: web, primaryScalerReplicas: {$1}}"
        object "${4-autoscaling/v2}" "${3-HorizontalPodAutoscaler}" web "scaleTargetRef: {name: web}, $2"
    }
    finds - CM115 "$(scaled 'minReplicas: 8, maxReplicas: 12' 'minReplicas: 1, maxReplicas: 10')"
    finds warning CM115 "$(scaled 'maxReplicas: 60' 'minReplicas: 2, maxReplicas: 4')"
    finds - CM115 "$(scaled "minReplicas: '\${MIN}'" 'minReplicas: 1, maxReplicas: 10')"
    finds - CM115 "$(scaled 'maxReplicas: 60' 'minReplicaCount: 30' ScaledObject keda.sh/v1alpha1)"
}
test_a_series_of_an_app_is_one_for_each_pod_unless_an_exporter_may_have_it() {
    template() { object flagger.app/v1beta1 MetricTemplate own "provider: {type: prometheus, address: 'http://prometheus:9090'}, query: '$1'"; }
    finds warning CM419 "$(template 'process_resident_memory_bytes{app="{{ target }}"}')"
    finds warning CM419 "$(template 'rate(panics_total{app_kubernetes_io_name="{{ target }}"}[1m])')"
    finds - CM419 "$(template 'max(process_resident_memory_bytes{app="{{ target }}"})')"
    finds - CM419 "$(template 'probe_duration_seconds{app="{{ target }}"}')"
    finds - CM419 "$(template 'go_goroutines{app="{{ target }}",instance="a:80"}')"
    finds - CM419 "$(template 'go_goroutines{app="{{ target }}",pod_name="web-0"}')"
    finds - CM419 "$(template 'sum without (instance, kubernetes_pod_name) (rate(panics_total{app="{{ target }}"}[1m]))')"
    finds - CM419 "$(template 'backlog{queue="a"} / scalar(sum(rate(jobs_total{app="{{ target }}"}[1m])))')"
}
test_an_unknown_task_is_an_error_only_at_the_load_tester() {
    calling() { canary istio "stepWeights: [10, 50], webhooks: [{name: a, type: pre-rollout, url: '$1', metadata: {type: bats, cmd: a.bats}}]"; }
    finds error CM507 "$(calling http://flagger-loadtester.shop/)"
    finds warning CM507 "$(calling http://test-runner.ci/run)"
}
test_capital_letters_matter_only_to_istio_and_to_the_cookie_of_nginx() {
    finds warning CM605 "$(ab_test istio 'X-Beta: {exact: a}')"
    finds warning CM605 "$(ab_test nginx 'Cookie: {exact: a}')"
    for provider in nginx contour gloo gatewayapi:v1; do finds - CM605 "$(ab_test $provider 'X-Beta: {exact: a}')"; done
}
test_linkerd_takes_the_group_core_but_no_missing_group() {
    parent() { canary gatewayapi:v1 '' "port: 80, gatewayRefs: [{kind: Service, name: web, namespace: shop, port: 80, $1}]"; }
    finds - CM627 "$(parent 'group: core')" --provider linkerd
    finds warning CM627 "$(parent 'group: core')" --provider istio
    finds warning CM627 "$(parent '')" --provider linkerd
}
test_a_cookie_pattern_needs_room_for_a_space() {
    for regex in '^(.*?;)?(beta=on)(;.*)?$' '^(.*;)?(?:a=1|b=2)(;.*)?$' '(.+;)?_beta=on.*'; do
        finds warning CM631 "$(ab_test istio "cookie: {regex: '$regex'}")"
    done
    for regex in '^(.*;)? ?beta=on(;.*)?$' '^(.*?;)?\s*(beta=on)(;.*)?$' '.*(;)?beta=on.*' '^(.*;)?(a=1| a=1)(;.*)?$'; do
        finds - CM631 "$(ab_test istio "cookie: {regex: '$regex'}")"
    done
}
test_a_prefix_or_suffix_is_fine_where_clients_send_it() {
    finds warning CM632 "$(ab_test contour 'User-Agent: {suffix: Firefox}')"
    finds warning CM632 "$(ab_test contour 'user-agent: {suffix: Chrome/140.0}')"
    for header in 'user-agent: {prefix: AndroidShop/4}' 'user-agent: {prefix: Mozilla}' 'user-agent: {prefix: Opera}' 'user-agent: {suffix: Firefox/140.0}' 'x-role: {prefix: staff}'; do
        finds - CM632 "$(ab_test contour "$header")"
    done
}
test_traefik_loses_tls_only_where_it_would_have_guessed_it() {
    finds warning CM633 "$(canary traefik '' 'port: 443, appProtocol: grpc')"
    finds warning CM633 "$(canary traefik '' 'port: 8443, portName: https, appProtocol: http2')"
    for service in 'port: 443' 'port: 443, portName: h2c' 'port: 9000, portName: grpc'; do finds - CM633 "$(canary traefik '' "$service")"; done
    finds - CM633 "$(canary istio '' 'port: 443, portName: grpc')"
}
test_an_ingress_must_lead_to_the_service_only_if_that_is_known_and_needed() {
    behind() { # PROVIDER BACKEND
        canary "$1" '' '' 'ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: public}'
        object networking.k8s.io/v1 Ingress public "rules: [{http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: '$2', port: {number: 80}}}}]}}]"
    }
    finds error CM702 "$(behind nginx login)"
    finds - CM702 "$(behind nginx "\${APP}")"
    finds - CM702 "$(behind linkerd login)"
}
test_the_prefix_of_the_root_claims_a_whole_host() {
    pair() { # MATCH: of the second Canary
        canary istio '' 'port: 80, gateways: [public], hosts: [shop.test]' | sed 's/name: web/name: cart/g'
        canary istio '' "port: 80, gateways: [public], hosts: [shop.test], match: [$1]"
    }
    finds error CM719 "$(pair '{uri: {prefix: /}}')"
    finds - CM719 "$(pair '{uri: {prefix: /api}}')"
    finds - CM719 "$(pair '{uri: {prefix: /}, headers: {x-beta: {exact: a}}}')"
}
test_without_a_service_only_a_probe_or_the_name_grpc_shows_grpc() {
    finds warning CM772 "$(canary istio && deployment 'livenessProbe: {grpc: {port: 80}}')"
    finds warning CM772 "$(canary istio '' 'name: api, port: 80, targetPort: grpc' && deployment 'ports: [{name: grpc, containerPort: 9000}]')"
    for container in 'ports: [{name: http2, containerPort: 80}]' 'ports: [{name: grpc-web, containerPort: 80}]' 'livenessProbe: {grpc: {port: 81}}'; do
        finds - CM772 "$(canary istio && deployment "$container")"
    done
    finds - CM772 "$(canary linkerd && deployment 'livenessProbe: {grpc: {port: 80}}')"
}
test_a_comment_above_a_key_covers_a_list_that_is_not_indented() {
    hooks() { # ABOVE_THE_KEY ABOVE_THE_FIRST_ITEM
        sed '/^    threshold:/d' "$root/docs/checks/base.yaml"
        printf '    %s\n' "$1" webhooks: "$2" '- {name: a, url: "https://a/", disableTLS: true}' '- {name: b, url: "https://b/", disableTLS: true}' 'threshold: 1'
    }
    local comment='# coalmine: ignore CM509, CM206 a private CA'
    finds - CM509 "$(hooks "$comment" '')"
    finds info CM206 "$(hooks "$comment" '')"
    finds warning CM509 "$(hooks '' "$comment")"
}

initialised() { # YAML [OPTION]...: print it, with the Canary that `init` writes
    echo "$1" | tee app.yaml
    echo ---
    "$coalmine" init app.yaml "${@:2}" 2>"$err" | tee canary.yaml
}
test_init_names_a_port_that_has_a_grpc_probe() {
    for port in '' 'name: http'; do
        finds - CM772 "$(initialised "$(deployment "ports: [{containerPort: 80, $port}], readinessProbe: {grpc: {port: 80}}")" --provider istio)"
        grep 'portName: auto' canary.yaml
    done
}
test_init_keeps_the_scheme_of_traefiks_route() {
    routed() { # MORE_OF_THE_BACKEND
        deployment 'ports: [{containerPort: 443}]'
        object v1 Service web 'selector: {app: web}, ports: [{name: grpc, port: 443}]'
        object traefik.io/v1alpha1 IngressRoute web "routes: [{match: 'Path(\`/\`)', kind: Rule, services: [{name: web, port: 443, $1}]}]"
    }
    for scheme in '' h2c; do
        finds - CM633 "$(initialised "$(routed "${scheme:+scheme: $scheme}")")"
        equals "$("$coalmine" render -o json app.yaml canary.yaml | jq -r '.items[].spec.weighted.services[0].scheme // empty')" "$scheme"
    done
}

run_cases
