#!/usr/bin/env bash
# `check` judges all of an object, however long its lists are and however many folders hold it.
. "$(dirname "$0")/../support/cases.sh"
application=$root/bench/application.yaml

count() { # RULE: its findings in this folder. Flagger's profile copies no policy, so it has the most.
    "$coalmine" check --profile "${profile:-flagger-1.44}" -o json . | jq --arg id "$1" '[.findings[] | select(.id == $id)] | length'
}
add() { # API_VERSION KIND NAMESPACE SPEC
    printf -- '---\n{apiVersion: %s, kind: %s, metadata: {name: more, namespace: %s}, spec: {%s}}\n' "$@" >>app.yaml
}

test_the_last_of_many_paths_leads_to_the_service() {
    local paths path='{path: /%s, backend: {service: {name: %s, port: {number: 80}}}}, '
    paths=$(for i in {1..200}; do echo "${path//%s/some-other-service-$i}"; done | xargs)
    for last in web:0 wab:1; do
        sed 's/provider: .*/provider: nginx\n  ingressRef: {apiVersion: networking.k8s.io\/v1, kind: Ingress, name: more}/' "$application" >app.yaml
        add networking.k8s.io/v1 Ingress shop "rules: [{http: {paths: [$paths ${path//%s/${last%:*}}]}}]"
        equals "$(count CM702)" "${last#*:}"
    done
}

test_a_render_must_have_the_autoscaler_of_its_canary() {
    echo '{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: more, namespace: shop}, spec: {service: {port: 80}, analysis: {iterations: 3},
      targetRef: {apiVersion: apps/v1, kind: Deployment, name: more},
      autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: more}}}' >app.yaml
    equals "$(count CM702)" 0
    add apps/v1 Deployment shop 'selector: {matchLabels: {app: more}}, template: {metadata: {labels: {app: more}}, spec: {containers: [{name: app, image: app}]}}'
    equals "$(count CM702)" 1
    add autoscaling/v2 HorizontalPodAutoscaler shop 'scaleTargetRef: {kind: Deployment, name: more}, maxReplicas: 2'
    equals "$(count CM702)" 0
}

test_a_skipped_analysis_gets_an_info() {
    sed 's/provider: .*/&\n  skipAnalysis: true/' "$application" >app.yaml
    exits 0 "$coalmine" check app.yaml
    says 'info: .spec.analysis: skipAnalysis is set'
}

test_the_last_of_many_labels_is_selected() {
    sed "s/metadata: {labels: {/&$(printf 'a-long-label-%d: with-a-long-value, ' {1..100})/" "$application" >app.yaml
    equals "$(count CM716)" 1
}

test_a_canary_that_the_operator_refuses_for_its_size_is_reported() {
    for size in 250000:0 270000:1; do
        : >app.yaml
        add flagger.app/v1beta1 Canary shop "analysis: {webhooks: [{name: a, url: 'http://a', metadata: {a: a$(printf "%${size%:*}s")a}}]}"
        equals "$(count CM006)" "${size#*:}"
    done
}

test_every_operator_of_a_selector_counts() {
    for term in 'DoesNotExist:1' 'Exists:0' 'NotIn, values: [a]:1' 'In, values: [a, b]:0'; do
        grep -v PodDisruptionBudget "$application" >app.yaml
        add policy/v1 PodDisruptionBudget shop "selector: {matchLabels: {app: web}, matchExpressions: [{key: tier, operator: ${term%:*}}]}"
        equals "$(count CM716)" "${term##*:}"
    done
}

test_a_central_monitor_looks_at_any_namespace() {
    for any in true:1 false:0; do
        grep -v ServiceMonitor "$application" >app.yaml
        add monitoring.coreos.com/v1 ServiceMonitor monitoring "selector: {matchLabels: {team: a}}, namespaceSelector: {any: ${any%:*}}"
        equals "$(count CM727)" "${any#*:}"
    done
}

test_a_pod_monitor_counts_only_with_a_port_of_the_application() {
    for port in 'port: http=0' 'portNumber: 80=0' 'path: /metrics=0' 'port: envoy=1' 'targetPort: 15090=1'; do
        cp "$application" app.yaml
        add monitoring.coreos.com/v1 PodMonitor monitoring "selector: {}, namespaceSelector: {any: true}, podMetricsEndpoints: [{${port%=*}}]"
        equals "$(count CM727)" "${port#*=}"
    done
}

test_each_of_many_folders_gets_its_own_findings() {
    for i in {1..50}; do
        mkdir -p "e$i/release" "e$i/app"
        sed '/^---/,$d' "$application" >"e$i/release/canary.yaml"
        sed '1,/^---/d' "$application" >"e$i/app/app.yaml"
    done
    for rule in CM627 CM711 CM716 CM721 CM727 CM735; do
        equals "$rule $(count $rule)" "$rule 50"
    done
    cd e7/app
    add policy/v1 PodDisruptionBudget shop 'selector: {matchLabels: {app: web-primary}}'
    cd ../..
    equals "$(count CM716)" 49
}

policy() { # KIND NAME SPEC
    add example.com/v1 "$1" shop "$3"
    sed -i "\$s/name: more/name: $2/; s|example.com/v1\(, kind: Authorization\)|security.istio.io/v1\1|" app.yaml
}

test_a_copy_of_one_policy_does_not_cover_another() {
    cp "$application" app.yaml
    policy AuthorizationPolicy allow 'selector: {matchLabels: {app: web}}'
    policy AuthorizationPolicy deny 'selector: {matchLabels: {app: web}}'
    policy AuthorizationPolicy of-other-pods 'selector: {matchLabels: {app: web, tier: other}}'
    equals "$(count CM724)" 2
    policy AuthorizationPolicy allow-primary 'selector: {matchLabels: {app: web-primary}}'
    equals "$(count CM724)" 1
    exits 0 "$coalmine" check --profile flagger-1.44 app.yaml
    says 'AuthorizationPolicy deny selects app=web'
    policy AuthorizationPolicy any-name 'selector: {matchLabels: {app: web-primary}}'
    equals "$(count CM724)" 0
}

test_each_policy_of_a_service_or_a_route_must_be_carried_over() {
    local old='{kind: Service, name: web}, {kind: HTTPRoute, name: front}' rule before
    local new='{kind: Service, name: web-primary}, {kind: Service, name: web-canary}, {kind: HTTPRoute, name: web}'
    echo '{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: shop}, spec: {provider: "gatewayapi:v1",
      targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80, gatewayRefs: [{name: public}]}, analysis: {iterations: 3}}}' >app.yaml
    add gateway.networking.k8s.io/v1 HTTPRoute shop 'parentRefs: [{name: public}], rules: [{backendRefs: [{name: web, port: 80}]}]'
    sed -i '$s/name: more/name: front/' app.yaml
    policy TrafficPolicy limit "targetRefs: [$old, $new]"
    before=$(<app.yaml)
    for rule in CM720 CM737; do
        echo "$before" >app.yaml
        equals "$(count $rule)" 0
        policy TrafficPolicy login "targetRefs: [$old]"
        equals "$(count $rule)" 1
        policy TrafficPolicy sso "targetRefs: [$new]"
        equals "$(count $rule)" 0
    done
}

test_what_the_operator_copies_is_rendered_and_not_reported() {
    local profile=default rule
    cp "$application" app.yaml
    add networking.k8s.io/v1 NetworkPolicy shop 'podSelector: {matchLabels: {app: web}}, ingress: [{from: [{podSelector: {matchLabels: {app: web}}}]}]'
    add security.istio.io/v1 AuthorizationPolicy shop 'selector: {matchLabels: {app: web}}'
    add monitoring.coreos.com/v1 PodMonitor shop 'selector: {matchLabels: {app: web}}'
    add networking.istio.io/v1 DestinationRule shop 'host: web, trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}'
    for rule in CM711 CM716 CM717 CM720 CM724 CM726; do
        equals "$rule $(count $rule)" "$rule 0"
        [ "$(profile=flagger-1.44 count $rule)" -gt 0 ] || fail "Flagger's profile gets no $rule"
    done
    "$coalmine" render -o json app.yaml >all.json
    equals "$(jq -r '.items[] | select(.metadata.labels["coalmine.dev/policy-copy"]) | "\(.kind)/\(.metadata.name)"' all.json | xargs)" \
        "$(xargs <<<'NetworkPolicy/more-peer-web-primary NetworkPolicy/more-web-primary AuthorizationPolicy/more-web-primary
            PodDisruptionBudget/web-web-primary PodMonitor/more-web-primary DestinationRule/web-primary DestinationRule/web-canary')"
    equals "$(jq -r '.items[] | select(.kind == "HorizontalPodAutoscaler") | .metadata.name' all.json)" web-primary
    exits 0 "$coalmine" render --profile flagger-1.44 app.yaml
    does_not_say policy-copy
    does_not_say HorizontalPodAutoscaler
}

test_render_refuses_what_would_stop_the_operator() {
    local external='maxReplicas: 4, scaleTargetRef: {kind: Deployment, name: web}, metrics: [{type: External, external: {metric: {name: queue}}}]'
    cat >base.yaml <<'END'
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: shop}, spec: {provider: kubernetes,
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80}, analysis: {interval: 1m, threshold: 5, iterations: 2}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop}, spec: {selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: web}]}}}}
END
    while IFS='|' read -r api kind spec message; do
        cp base.yaml app.yaml
        add "$api" "$kind" shop "$spec"
        exits 0 "$coalmine" render app.yaml # the Canary must create the Service
        echo '--- {apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {selector: {app: web}, ports: [{port: 80}]}}' >>app.yaml
        exits 1 "$coalmine" render app.yaml
        says "$message"
        exits 0 "$coalmine" render --profile flagger-1.44 app.yaml
    done <<END
policy.linkerd.io/v1beta1|Server|podSelector: {matchLabels: {app: web}}|Server more.shop selects app=web but not web-primary
autoscaling/v2|HorizontalPodAutoscaler|$external|HorizontalPodAutoscaler more scales web but not its primary
END
}

test_an_existing_primary_and_a_negation_are_reported() {
    local profile=default
    sed 's/^kind: Canary/&\nstatus: {phase: Succeeded}/' "$application" >app.yaml
    add networking.k8s.io/v1 NetworkPolicy shop 'podSelector: {matchLabels: {app: web}}'
    equals "$(count CM711) $(count CM716) $(count CM717)" '0 0 1'
    cp "$application" app.yaml
    add networking.k8s.io/v1 NetworkPolicy shop 'podSelector: {matchExpressions: [{key: app, operator: NotIn, values: [web]}]}'
    equals "$(count CM717)" 1
    sed -i '$s/\[web\]/[web, web-primary]/' app.yaml
    equals "$(count CM717)" 0
}

test_a_network_policy_of_another_namespace_shuts_the_primary_out() {
    local name=kubernetes.io/metadata.name before profile=default
    cp "$application" app.yaml
    before=$(count CM717)
    while IFS='|' read -r spaces apps findings; do
        cp "$application" app.yaml
        add networking.k8s.io/v1 NetworkPolicy database "podSelector: {}, ingress: [{from: [{$spaces
          podSelector: {matchExpressions: [{key: app, operator: In, values: [$apps]}]}}]}]"
        equals "$(($(count CM717) - before))" "$findings"
    done <<ROWS
namespaceSelector: {matchLabels: {$name: shop}},|web|1
namespaceSelector: {matchLabels: {$name: shop}},|web, web-primary|0
namespaceSelector: {matchLabels: {$name: bank}},|web|0
namespaceSelector: {matchExpressions: [{key: $name, operator: In, values: [bank, shop]}]},|web|1
namespaceSelector: {matchLabels: {team: shop}},|web|1
namespaceSelector: {},|web|1
|web|0
ROWS
}

test_a_network_policy_does_not_cover_its_namesake_in_another_namespace() {
    local from='podSelector: {}, ingress: [{from: [{namespaceSelector: {}, podSelector: {matchLabels: {app: APP}}}]}]' before
    cp "$application" app.yaml
    before=$(count CM717)
    add networking.k8s.io/v1 NetworkPolicy database "${from/APP/web}"
    add networking.k8s.io/v1 NetworkPolicy cache "${from/APP/web-primary}"
    equals "$(count CM717)" $((before + 1))
}

test_port_discovery_does_not_excuse_a_target_port_that_is_missing() {
    for port in htpp:1 http:0; do
        echo "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: more, namespace: shop}, spec: {analysis: {iterations: 3},
          targetRef: {apiVersion: apps/v1, kind: Deployment, name: more}, service: {port: 80, targetPort: ${port%:*}, portDiscovery: true}}}" >app.yaml
        add apps/v1 Deployment shop 'selector: {matchLabels: {app: more}}, template: {spec: {containers: [{name: app, ports: [{name: http, containerPort: 80}]}]}}'
        equals "$(count CM714)" "${port#*:}"
    done
}

test_a_suppressed_error_in_a_metric_hides_no_error_in_the_service() {
    echo '# coalmine: ignore-document CM707 an overlay moves the template
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: shop}, spec: {
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80, targetPort: "8080"},
  analysis: {interval: 1m, threshold: 2, iterations: 3, metrics: [{name: errors, interval: 1m, templateRef: {name: errors, namespace: shared}, thresholdRange: {max: 1}}]}}}' >app.yaml
    exits 1 "$coalmine" check --no-cross-namespace-refs app.yaml
    says "'8080' is not a name for a port"
    sed -i 's/"8080"/8080/' app.yaml
    exits 0 "$coalmine" check --no-cross-namespace-refs app.yaml
}

run_cases
