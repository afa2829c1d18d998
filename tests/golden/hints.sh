#!/usr/bin/env bash
# Whoever follows a hint of `check` ends up right: the finding goes, a good version is promoted, and a bad one is stopped.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

# A row changes these settings. Each is a piece of the files that `manifests` prints.
defaults() {
    provider=istio annotations='' spec='' service='' label=app pod='' image=web profile=default other='' query='' bound='min: 99'
    metric='name: request-success-rate' container='lifecycle: {preStop: {sleep: {seconds: 10}}}'
}
object() { # API KIND NAME SPEC
    echo "--- {apiVersion: $1, kind: $2, metadata: {name: $3, namespace: test}, spec: {$4}}"
}
manifests() {
    local used=$metric
    [ -z "$query" ] || used='name: own, templateRef: {name: own}'
    echo "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: test, annotations: {$annotations}},
  spec: {provider: '$provider', targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80, $service},
    analysis: {interval: 1m, threshold: 2, maxWeight: 40, stepWeight: 10, metrics: [{$used, interval: 1m, thresholdRange: {$bound}}]}, $spec}}"
    object apps/v1 Deployment web "selector: {matchLabels: {$label: web}}, template: {metadata: {labels: {$label: web}},
  spec: {containers: [{name: app, image: '$image:v1', ports: [{containerPort: 80}], $container}], $pod}}"
    [ -z "$query" ] || object flagger.app/v1beta1 MetricTemplate own "provider: {type: prometheus, address: 'http://prometheus:9090'}, query: '$query'"
    echo "$other"
}

finds() { # RULE HINT: with today's settings
    rule=$1
    manifests >app.yaml
    "$coalmine" check --profile "$profile" -o json app.yaml >found.json || true
    exits 0 jq -r --arg rule "$rule" '.findings[] | select(.id == $rule) | .hint' found.json
    says "$2"
}
is_cured() { # with the settings after the edit
    manifests >app.yaml
    exits 0 "$coalmine" check --profile "$profile" --fail-on warning app.yaml
    does_not_say "[$rule]"
    for outcome in 0%:Succeeded 20%:Failed; do
        echo "{canary: app.yaml, model: {requests: 50, versions: {v1: {errors: 0%}, v2: {errors: ${outcome%:*}}}}, expect: {phase: ${outcome#*:}}}" >scenario.yaml
        exits 0 "$coalmine" test --require-expect scenario.yaml
    done
}
# Install the cured files with the real operator and slow pods, and release a good and a bad version.
# A Service of the files has no pods during their first start, which counts as an outage.
keeps_serving() {
    cat - app.yaml >life.yaml <<EOF
life: v1
world: {startup: 90s}
metrics: {request-success-rate: {versions: {v3: 80, default: 100}}}
timeline: [{at: 10m, deploy: v2}, {at: 30m, deploy: v3}]
until: 50m
expect: {phase: Failed, promoted: v2, serving: {above: 0}, outage: {below: 91s}}
EOF
    exits 0 "$coalmine" swarm life.yaml
}

pods='namespace="test",pod=~"{{ pods }}"' good='status!~"5.."' bad='status=~"5.."'
total() { # MATCHERS [BY]
    echo "sum${2-}(rate(${series:-http_requests_total}{$1}[1m]))"
}
successes() { # MATCHERS [BY]
    echo "100 * $(total "$1,$good" "${2-}") / $(total "$@")"
}
errors="100 * ($(total "$pods,$bad") or vector(0)) / $(total "$pods")"
both='matchExpressions: [{key: app, operator: In, values: [web, web-primary]}]'
web_service() { # NAME
    object v1 Service "$1" 'selector: {app: web}, ports: [{name: http, port: 80}]'
}
behind_nginx() {
    series=nginx_ingress_controller_requests provider=nginx ingress='namespace="test",ingress="web"'
    spec='ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}'
}
defaults

test_cm014_an_inline_query_moves_with_its_server() {
    metric="name: own, query: '$(successes "$pods")'" finds CM014 "type prometheus and your server's address"
    query=$(successes "$pods") is_cured
}
test_cm302_an_error_rate_is_not_just_renamed() {
    metric='name: request-sucess-rate' finds CM302 "did you mean 'request-success-rate'"
    metric='name: request-error-rate' bound='max: 1' finds CM302 'with a bound that suits it'
    is_cured
}
test_cm409_missing_failures_count_as_zero() {
    bound='max: 1'
    query="100 * $(total "$pods,$bad") / $(total "$pods")" finds CM409 '(sum(…) or vector(0))'
    query=$errors is_cured
    failures=$(total "$pods,$bad" ' by (pod) ') all=$(total "$pods" ' by (pod) ')
    query="max(100 * $failures / $all)" finds CM409 '(FAILURES or 0 * TOTAL)'
    query="max(100 * ($failures or 0 * $all) / $all)" is_cured
}
test_cm412_a_gateway_does_not_name_the_targets_pods() {
    behind_nginx
    metric="name: own, query: '$(successes "$pods")'" finds CM412 'canary!=""'
    query=$(successes "$pods") finds CM412 'canary!=""'
    exits 1 "$coalmine" test app.yaml
    query=$(successes "$ingress"',canary!=""') is_cured
}
test_cm412_leaves_a_gateway_that_splits_nothing() {
    provider=kubernetes annotations='coalmine.dev/in-place: "true"' other=$(web_service web)
    query=$(series=nginx_ingress_controller_requests successes "$pods") finds CM412 'otherwise use series of the application'
    exits 1 "$coalmine" test app.yaml
    query=$(successes "$pods") is_cured
}
test_cm412_spares_the_gateways_own_release() {
    series=nginx_ingress_controller_requests rule=CM412
    query=$(successes "$pods") image=registry.k8s.io/ingress-nginx/controller is_cured
    exits 0 "$coalmine" test app.yaml
}
test_cm413_selects_the_new_version_as_the_series_can() {
    query=$(successes 'kubernetes_pod_name=~"{{ target }}-.*"') finds CM413 'label with =~"{{ pods }}" (Flagger lacks'
    query=$(successes 'kubernetes_namespace="test"') finds CM413 'select the new version in each series'
    query=$(successes 'kubernetes_pod_name=~"{{ pods }}"') is_cured
    behind_nginx
    query=$(successes "$ingress") finds CM413 'canary!=""'
    query=$(successes "$ingress"',canary!=""') is_cured
}
test_cm419_takes_the_worst_series() {
    query=$(successes "$pods" ' by (pod) ')
    finds CM419 'min(…) for a success rate'
    query="min($query)" is_cured
}
test_cm430_gives_the_number() {
    while IFS='|' read -r query before after; do
        bound=$before finds CM430 "thresholdRange: {$after}"
        bound=$after is_cured
    done <<EOF
$(successes "$pods")|max: 5|min: 95
$(successes "$pods")|max: 99.5|min: 99.5
$(total "$pods,$good") / $(total "$pods")|max: 0.01|min: 0.99
$errors|min: 99|max: 1
$errors|min: 99.9, max: 100|max: 0.1
$errors|min: 2|max: 2
EOF
    query=$errors bound='min: 50' finds CM430 'the highest value that you accept'
}
test_cm622_keeps_the_metrics_of_the_mesh() {
    provider=linkerd finds CM622 'coalmine.dev/series (Flagger lacks'
    provider=gatewayapi:v1 service='gatewayRefs: [{group: "", kind: Service, name: web, port: 80}]' annotations='coalmine.dev/series: linkerd' is_cured
    does_not_say CM316
}
test_cm709_leaves_the_service_to_the_canary() {
    other=$(web_service web-canary) finds CM709 'only the Canary may write this Service'
    is_cured
    keeps_serving
}
test_cm611_names_the_provider_of_a_gateway() {
    service='gatewayRefs: [{name: public, namespace: test}]'
    provider=traefik finds CM611 'write provider: gatewayapi:v1'
    provider=gatewayapi:v1 annotations='coalmine.dev/series: http_requests_total' is_cured
    keeps_serving
}
test_cm633_keeps_tls() {
    provider=traefik
    service='portName: https, appProtocol: http2' finds CM633 'set appProtocol to https'
    service='portName: https, appProtocol: https' is_cured
    keeps_serving
}
test_cm711_gives_the_whole_reference() {
    profile=flagger-1.44 # the default profile adopts the HPA
    other=$(object autoscaling/v2 HorizontalPodAutoscaler web 'scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: 2, maxReplicas: 4')
    finds CM711 'add spec.autoscalerRef'
    spec=$(sed 's/^add spec\.//' "$out") is_cured
    keeps_serving
}
test_cm713_edits_no_deployed_selector() {
    label=component
    finds CM713 'a deployed selector cannot be edited'
    provider=kubernetes annotations='coalmine.dev/in-place: "true"' other=$(object v1 Service web 'selector: {component: web}, ports: [{port: 80}]') is_cured
    keeps_serving
}
selects_both() { # RULE API KIND FIELD
    profile=flagger-1.44 # the default profile copies the object
    other=$(object "$2" "$3" web "$4: {matchLabels: {app: web}}") finds "$1" "replace app in matchLabels with $both"
    other=$(object "$2" "$3" web "$4: {matchLabels: {app: web}, $both}") finds "$1" 'replace app in matchLabels with one more entry'
    equals "$(wc -l <"$out")" 1
    other=$(object "$2" "$3" web "$4: {${both/web-primary/api}}") finds "$1" 'add web-primary to the values'
    other=$(object "$2" "$3" web "$4: {$both}") is_cured
}
test_cm716_evaluates_the_whole_selector() {
    selects_both CM716 policy/v1 PodDisruptionBudget 'maxUnavailable: 1, selector'
}
test_cm717_evaluates_the_whole_selector() {
    selects_both CM717 networking.k8s.io/v1 NetworkPolicy podSelector
}
test_cm721_lets_the_service_follow_the_weights() {
    other=$(web_service public)
    finds CM721 'name the Service in spec.service.name'
    service='name: public' is_cured
    keeps_serving
}
test_cm721_renames_nothing_for_a_service_with_another_job() {
    other=$(web_service public) service='name: front' finds CM721 'page has the choices'
    other=$(web_service stats | sed s/80/9090/) finds CM721 'page has the choices'
    other=$(web_service peers | sed 's/ports:/clusterIP: None, &/') finds CM721 'page has the choices'
}
test_cm750_makes_room_for_the_sleep() {
    container='' pod='terminationGracePeriodSeconds: 5' finds CM750 '{sleep: {seconds: 10}}}, and its pod terminationGracePeriodSeconds: 15'
    pod='terminationGracePeriodSeconds: 15' is_cured
    keeps_serving
}
test_cm606_says_that_flagger_lacks_the_annotation() {
    provider=kubernetes finds CM606 'weight-by: pods (Flagger lacks that)'
}

test_convert_names_the_annotation_that_keeps_a_header_route_and_the_weights() {
    object argoproj.io/v1alpha1 Rollout web 'selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: web, ports: [{containerPort: 80}]}]}},
  strategy: {canary: {stableService: web, canaryService: web-canary, trafficRouting: {istio: {virtualService: {name: web}}, managedRoutes: [{name: qa}]},
    steps: [{setWeight: 10}, {setHeaderRoute: {name: qa, match: [{headerName: x-tester, headerValue: {exact: a}}]}}, {pause: {}}]}}' >rollout.yaml
    exits 1 "$coalmine" convert rollout.yaml
    says coalmine.dev/testers
}

run_cases
