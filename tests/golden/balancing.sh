#!/usr/bin/env bash
# `check`, `init` and `prove` name routing that starves or floods the new pods, and each cure silences them.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {namespace: shop, name: %s}, spec: {%s}}\n' "$@" >>app.yaml; }
probe='httpGet: {path: /readyz, port: http}' labels='version: 1.4.0' selector=''
application() { # [SPEC [METADATA]] of the Service
    : >app.yaml
    object apps/v1 Deployment web "replicas: 4, selector: {matchLabels: {app: web, $selector}}, template: {metadata: {labels: {app: web, $labels}},
      spec: {containers: [{name: web, image: web, ports: [{name: http, containerPort: 80}], readinessProbe: {$probe},
        lifecycle: {preStop: {sleep: {seconds: 10}}}}]}}"
    object v1 Service "web, ${2-}" "selector: {app: web}, ports: [{name: http, port: 80, targetPort: http}], ${1-}"
}
rule() { object networking.istio.io/v1 DestinationRule "${3:-web}" "host: '${2:-web}', $1"; } # SPEC [HOST [NAME]]
route() { object networking.istio.io/v1 VirtualService web "hosts: [shop.test], gateways: [public], http: [{route: [{destination: {host: web, ${1-}}}]}]"; }
policy() { application && rule "trafficPolicy: {$1}"; }
mode='coalmine.dev/in-place: "true"' steps='stepWeights: [25, 50]' service=''
canary() { # [SERIES [METRIC]]
    echo "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: shop, annotations: {$mode, ${1:+coalmine.dev/series: \"$1\"}}},
      spec: {provider: kubernetes, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80, $service},
        analysis: {interval: 1m, threshold: 3, $steps, metrics: [{${2:-name: request-success-rate}, interval: 1m, thresholdRange: {min: 99}}]}}}" >canary.yaml
}
warns() { # RULE...: these are all of the four that `check` reports
    [ -e canary.yaml ] || canary istio
    "$coalmine" check -o json app.yaml canary.yaml >"$out" 2>"$err" || fail "$(cat "$out" "$err")"
    equals "$(jq -r '[.findings[] | select(.severity == "warning") | .id | select(test("CM76[6-9]"))] | sort | join(" ")' "$out")" "$*"
}
share_is() { # VERDICT
    "$coalmine" prove -o json app.yaml canary.yaml >"$out" 2>"$err" || :
    equals "$(jq -r '.. | objects | select(.id == "max-weight") | .verdict' "$out" | head -n 1)" "$1"
}
outliers='outlierDetection: {consecutive5xxErrors: 5}'
anywhere='loadBalancer: {localityLbSetting: {enabled: false}}'
by_address='loadBalancer: {consistentHash: {useSourceIp: true}}'

test_harmless_settings_get_no_warning() {
    local settings
    for settings in 'loadBalancer: {simple: LEAST_REQUEST}' 'loadBalancer: {consistentHash: {httpHeaderName: x-user}}' \
        'loadBalancer: {consistentHash: {useSourceIp: false}}' "$outliers, $anywhere" "portLevelSettings: [{port: {number: 81}, $by_address}]"; do
        policy "$settings"
        warns
    done
    share_is holds
    application
    rule "trafficPolicy: {$outliers}" web.other.svc.cluster.local
    rule "trafficPolicy: {$outliers}" web-admin admin
    rule "trafficPolicy: {$outliers}" web.example.com outside
    warns
    share_is holds
}

test_a_subset_counts_if_a_route_uses_it_and_its_label_changes() {
    while IFS='|' read -r labels selector chosen destination want; do
        application
        rule "subsets: [{name: live, labels: {$chosen}}]" web.shop.svc.cluster.local
        route "$destination"
        warns ${want:+"$want"}
    done <<END
version: 1.4.0||version: 1.4.0|subset: live|CM766
version: second||version: first|subset: live|CM766
app.kubernetes.io/version: a||app.kubernetes.io/version: a|subset: live|CM766
release: r17||release: r17|subset: live|CM766
version: v1||pod-template-hash: abc|subset: live|CM766
version: 1.4.0||version: 1.4.0||
version: v1|version: v1|version: v1|subset: live|
tier: front, shard: s1||tier: front, shard: s1|subset: live|
version: v1||app: other, version: v1|subset: live|
version: v1||app: web|subset: live|
END
}

test_every_kind_of_zone_preference_is_named() {
    policy "$outliers"
    warns CM767
    says 'localityLbSetting.enabled to false'
    policy 'loadBalancer: {localityLbSetting: {distribute: [{from: "eu/a/*", to: {"eu/a/*": 100}}]}}'
    warns CM767
    application 'trafficDistribution: PreferClose'
    warns CM767
    application '' 'annotations: {service.kubernetes.io/topology-mode: Auto}'
    warns CM767
    application '' 'annotations: {service.kubernetes.io/topology-mode: Disabled}'
    warns
}

test_zone_aware_balancing_takes_the_place_of_the_locality_setting() {
    policy "$outliers, loadBalancer: {zoneAwareLbSetting: {enabled: true}}"
    warns CM767
    does_not_say localityLbSetting
    share_is undecided
    policy "$outliers, loadBalancer: {zoneAwareLbSetting: {enabled: false}}"
    warns
    share_is holds
}

test_only_the_services_own_namespace_counts() {
    local namespace='---\n{apiVersion: v1, kind: Namespace, metadata: {name: NAME, annotations: {networking.istio.io/traffic-distribution: PreferSameZone}}}'
    application
    echo -e "${namespace/NAME/other}" >>app.yaml
    warns
    share_is holds
    echo -e "${namespace/NAME/shop}" >>app.yaml
    warns CM767
    share_is undecided
}

test_the_services_affinity_is_a_hash_of_the_address() {
    application 'sessionAffinity: ClientIP'
    warns CM768
    says 'remove sessionAffinity'
    share_is undecided
    application 'sessionAffinity: None'
    warns
    share_is holds
}

test_a_port_inherits_nothing_and_a_subset_inherits_each_field() {
    policy "$anywhere, portLevelSettings: [{port: {number: 80}, $outliers}]"
    warns CM767
    policy "portLevelSettings: [{port: {number: 80}, $by_address}]"
    warns CM768
    says '.spec.trafficPolicy.portLevelSettings[0].loadBalancer.consistentHash.useSourceIp'
    policy "$by_address, portLevelSettings: [{port: {number: 80}, loadBalancer: {simple: RANDOM}}]"
    warns
    application
    rule "trafficPolicy: {$outliers, $anywhere}, subsets: [{name: all, labels: {app: web}, trafficPolicy: {$by_address}}]"
    warns
    route 'subset: all'
    warns CM767 CM768
}

test_a_wildcard_applies_unless_the_service_has_its_own_rule() {
    application
    rule "trafficPolicy: {$outliers}" '*.local' all
    warns CM767
    share_is undecided
    rule 'trafficPolicy: {loadBalancer: {simple: RANDOM}}'
    warns
    share_is holds
}

test_the_comment_of_the_hint_suppresses_zone_preference() {
    application
    printf -- '---\napiVersion: networking.istio.io/v1\nkind: DestinationRule\nmetadata: {name: web, namespace: shop}\nspec:\n  host: web\n  trafficPolicy:\n' >>app.yaml
    printf '    outlierDetection:\n      consecutive5xxErrors: 5\n' >>app.yaml
    warns CM767
    says 'with one zone, or callers in every zone, write `# coalmine: ignore CM767 REASON` above this line'
    sed -i 's/^    outlierDetection/    # coalmine: ignore CM767 one zone\n&/' app.yaml
    exits 0 "$coalmine" check --fail-on warning app.yaml canary.yaml
    probe='tcpSocket: {port: http}'
    sed -i "s|httpGet: {[^}]*}|$probe|" app.yaml
    exits 0 "$coalmine" init --in-place app.yaml
}

test_outlier_detection_is_named_while_a_metric_may_count_probes() {
    while IFS='|' read -r probe series want; do
        policy "$outliers, $anywhere"
        canary "$series"
        warns ${want:+"$want"}
    done <<END
httpGet: {path: /ping, port: http}||CM769
httpGet: {path: /ping, port: http}|http_requests_total|CM769
httpGet: {path: /readyz, port: http}|calls_total ignore.path=/metrics|CM769
httpGet: {path: /readyz, port: http}||
httpGet: {path: /readyz, port: http}|http_requests_total|
httpGet: {path: /actuator/health/readiness, port: http}|http_server_requests_seconds_count|
grpc: {port: 80}|grpc_server_handled_total status=grpc_code codes=grpc|
httpGet: {path: /readyz, port: http}|http_requests_total ignore.path=/readyz,/metrics|
httpGet: {path: /actuator/health, port: http}|http_server_requests_seconds_count ignore.uri=/actuator*|
httpGet: {path: /readyz, port: http}|http_requests_total only.route=/api/*|
grpc: {port: 80}|grpc_server_handled_total status=grpc_code codes=grpc ignore.grpc_service=*grpc.health.*|
httpGet: {path: /readyz, port: http}|istio|
tcpSocket: {port: http}|http_requests_total|
exec: {command: [cat, /ready]}|http_requests_total|
END
}

template() { object flagger.app/v1beta1 MetricTemplate good "provider: {type: prometheus, address: 'http://prometheus:9090'}, query: '$1'"; }
test_the_query_of_the_guide_leaves_probes_out() {
    local query
    query=$(grep http_requests_total "$root/docs/guides/in-place.md" | tr '\n' ' ')
    canary '' 'name: good, templateRef: {name: good}'
    policy "$outliers, $anywhere"
    warns CM769
    says 'give the file of its MetricTemplate'
    template "$query"
    warns
    sed -i 's/, path!~"[^"]*"//2' app.yaml
    warns CM769
    mode+=', coalmine.dev/observe-only: good'
    canary '' 'name: good, templateRef: {name: good}'
    warns
}

test_the_probe_of_a_native_sidecar_is_not_counted() {
    policy "$outliers, $anywhere"
    sed -i 's|{containers:|{initContainers: [{name: sql, image: sql, restartPolicy: Always, livenessProbe: {httpGet: {path: /liveness, port: 9801}}}], containers:|' app.yaml
    canary 'http_requests_total ignore.path=/readyz,/metrics'
    warns
}

test_a_query_that_names_a_probe_leaves_it_out() {
    probe='grpc: {port: 80}'
    policy "$outliers, $anywhere"
    object flagger.app/v1beta1 MetricTemplate good "provider: {type: newrelic, secretRef: {name: key}},
      query: \"SELECT count(*) FROM Transaction WHERE request.uri != '/live' AND podName RLIKE '{{ pods }}'\""
    canary '' 'name: good, templateRef: {name: good}'
    warns
}

test_replica_based_steps_get_the_warnings_and_a_switch_gets_none() {
    mode='coalmine.dev/weight-by: pods' probe='httpGet: {path: /ping, port: http}'
    canary http_requests_total
    policy "$outliers, $by_address"
    warns CM767 CM768 CM769
    share_is undecided
    steps='iterations: 3' canary http_requests_total
    warns
    application
    service='trafficDistribution: PreferClose' canary http_requests_total
    warns CM767
    application 'trafficDistribution: PreferClose'
    warns CM767
    says "remove trafficDistribution here and from the Canary's spec.service"
}

test_prove_promises_no_share() {
    canary istio
    policy "$outliers"
    share_is undecided
    policy "$by_address"
    share_is undecided
    application
    rule 'subsets: [{name: live, labels: {version: 1.4.0}}]'
    share_is holds
    route 'subset: live'
    share_is undecided
}

test_init_warns_and_suggests_no_in_place_mode() {
    local spec want
    while IFS='|' read -r spec want; do
        application 'publishNotReadyAddresses: true'
        rule "$spec"
        route 'subset: live'
        exits 1 "$coalmine" init --in-place app.yaml
        says "[$want]"
        does_not_say 'get their share'
        "$coalmine" init app.yaml >"$out" 2>"$err" || [ $? = 1 ]
        says CM739
        does_not_say in-place
    done <<END
subsets: [{name: live, labels: {version: 1.4.0}}]|CM766
trafficPolicy: {$outliers}|CM767
trafficPolicy: {$by_address}|CM768
END
    policy 'loadBalancer: {simple: RANDOM}'
    route
    echo '--- {apiVersion: autoscaling.k8s.io/v1, kind: VerticalPodAutoscaler, metadata: {name: web, namespace: shop},
      spec: {targetRef: {kind: Deployment, name: web}}}' >>app.yaml # copy mode loses this
    "$coalmine" init app.yaml >"$out" 2>"$err" || [ $? = 1 ]
    says 'with --in-place, your Service'
}

test_init_promises_no_share_with_zone_preference() {
    application
    exits 0 "$coalmine" init --in-place app.yaml
    says '% of the traffic'
    application 'trafficDistribution: PreferClose'
    exits 1 "$coalmine" init --in-place app.yaml
    says CM767
    does_not_say '% of the traffic'
    exits 1 "$coalmine" init app.yaml
    says CM767
    does_not_say '% of the traffic'
    does_not_say 'use in-place mode'
}

run_cases
