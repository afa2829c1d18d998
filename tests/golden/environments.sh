#!/usr/bin/env bash
# One chart or one base serves several environments: what init says of them, and the examples of the guides for Helm and Kustomize.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/page.sh
. "$root/tests/support/page.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=${coalmine%/*}:$tools:$PATH KUBECONFIG=$work/none
command -v helm >/dev/null || skip 'no helm'
guide=$root/docs/guides

# ---- Helm
render() { helm template web "${chart:-$guide/helm}" -n shop "$@"; }
kinds() { render "$@" | sed -n 's/^kind: //p; s/^  \(replicas\):.*/\1/p' | grep -v 'ConfigMap\|Budget\|Account' | sort | paste -sd' '; }

test_the_two_values_choose_what_the_chart_renders() {
    equals "$(kinds --set gateway=public)" 'Deployment HTTPRoute Service replicas'
    equals "$(kinds --set gateway=public,canary.enabled=true)" 'Canary Deployment HTTPRoute Service replicas'
    equals "$(kinds --set gateway=public,canary.enabled=true,canary.handedOver=true)" 'Canary Deployment'
    equals "$(kinds --set gateway=public,canary.handedOver=true)" Deployment
}
test_the_charts_canary_is_what_init_writes_for_each_environment() {
    local values
    essence() { kubectl patch --local -f - --type merge -p '{}' -o json | jq -S '[.metadata.annotations, (.spec | del(.analysis))]'; }
    for values in replicaCount=7 'gateway=inner,hosts={a.example.com,b.example.com}' autoscaling.enabled=true gateway=public,autoscaling.enabled=true; do
        render --set "$values" >plain.yaml
        coalmine init -n shop plain.yaml >written.yaml 2>said
        sed '/step-lengths/d; s/{{[^}]*}}/web/' written.yaml | essence >wanted
        render --set "$values,canary.enabled=true" -s templates/canary.yaml | grep -v 'dev/judge\|dev/series' | essence | diff wanted -
        render --set "$values,canary.enabled=true" >all.yaml
        equals "$(coalmine check -n shop -o json all.yaml | jq -c '[.findings[] | select(.severity != "info").id]')" '[]'
        exits 0 coalmine test -n shop all.yaml
        says 'stops 50% errors and 5% errors'
    done
}
new_chart() {
    helm create web >/dev/null
    chart=./web
    echo '{replicaCount: 2, httpRoute: {enabled: true, parentRefs: [{name: internal}], hostnames: [staging.example.com]}}' >staging.yaml
    echo '{autoscaling: {enabled: true}, httpRoute: {enabled: true, parentRefs: [{name: public}], hostnames: [www.example.com]}}' >prod.yaml
    render -f staging.yaml >staging.out
    exits 0 coalmine init -n shop staging.out
}
test_init_names_the_values_of_one_environment() {
    new_chart
    says 'from values: provider, gatewayRefs, hosts, match, autoscalerRef or coalmine.dev/replicas.'
    says 'without --atomic or --rollback-on-failure'
    does_not_say 'ignoreDifferences'
    does_not_say 'Helm 4'
    render -f prod.yaml >prod.out
    exits 0 coalmine init -n shop --load-tester http://tester.ci/ prod.out
    says 'webhooks, autoscalerRef or coalmine.dev/replicas' # staging needs the annotation
    says 'to omit the route, the Service and'
    exits 0 coalmine init -n shop --in-place prod.out
    says 'from values: autoscalerRef.'
    does_not_say handedOver
}
test_check_finds_the_value_of_another_environment() {
    new_chart
    { echo '{{- if .Values.canary.enabled }}' && cat "$out" && echo '{{- end }}'; } >web/templates/canary.yaml
    echo 'canary: {enabled: false, handedOver: false}' >>web/values.yaml
    sed 's/^{{- $name := .Release.Name/{{- $name := include "web.fullname" ./' "$guide/helm/templates/canary-guard.yaml" >web/templates/canary-guard.yaml
    render -f staging.yaml | diff staging.out -
    render -f prod.yaml --set canary.enabled=true >prod.out
    exits 0 coalmine check -n shop prod.out
    says 'serves the host www.example.com, and the Canary would replace it without that'
    says 'HorizontalPodAutoscaler web scales the target'
    # The guide's two lines, in place of staging's
    grep '^    [a-zA-Z]*: {{ toJson .Values.httpRoute' "$guide/../reference/hand-over.md" >lines
    sed -i -e '/^    gatewayRefs:/,/staging.example.com/d' -e '/^    targetPort:/r lines' web/templates/canary.yaml
    render -f prod.yaml --set canary.enabled=true,autoscaling.enabled=false >prod.out
    exits 0 coalmine check -n shop prod.out
    does_not_say CM722
    render -f prod.yaml --set canary.enabled=true >prod.out
    exits 0 coalmine init -n shop prod.out
    says 'merge the changes into it'
    says www.example.com
}

test_the_charts_own_include_follows_an_overridden_name() {
    new_chart
    sed '/^ *name: .*{{/s/{{.*}}/{{ include "web.fullname" . }}/' "$out" >web/templates/canary.yaml
    render -f staging.yaml --set fullnameOverride=other -s templates/canary.yaml >canary.yaml
    equals "$(kubectl patch --local -f canary.yaml --type merge -p '{}' -o 'jsonpath={.metadata.name} {.spec.targetRef.name}')" 'other other'
}
test_a_subcharts_deployment_keeps_its_name_in_the_parent_chart() {
    helm create shop >/dev/null && helm create shop/charts/api >/dev/null
    helm template r ./shop -n shop >all.yaml
    exits 0 coalmine init -n shop --name r-api all.yaml
    cp "$out" shop/templates/canary.yaml
    helm template other ./shop -n shop -s templates/canary.yaml >canary.yaml
    equals "$(kubectl patch --local -f canary.yaml --type merge -p '{}' -o 'jsonpath={.spec.targetRef.name}')" other-api
}
test_in_place_drops_what_only_the_first_canary_could_use() {
    new_chart
    cp "$out" web/templates/canary.yaml
    grep -q '^    match:' web/templates/canary.yaml
    render -f staging.yaml >staging.out
    exits 0 coalmine init -n shop --in-place staging.out
    does_not_say CM611
    does_not_say 'the comment #'
    says 'cannot change its mode'
    says 'inPlace.enabled'
    equals "$(sed -n '/^  service:/,/^  analysis:/p' "$out" | paste -sd' ' | tr -s ' ')" ' service: port: 80 targetPort: http analysis:'
}
test_a_missing_pre_stop_hook_is_reported_at_the_deployment() {
    new_chart
    cp "$out" web/templates/canary.yaml
    render -f staging.yaml >staging.out
    exits 0 coalmine check -n shop staging.out
    equals "$(grep -A4 CM750 "$out" | grep -m1 '^from:')" 'from: web/templates/deployment.yaml'
    sed -i 's/^kind: Deployment/# coalmine: ignore-document CM750 it drains by itself\n&/' staging.out
    exits 0 coalmine check -n shop staging.out
    does_not_say CM750
}

# ---- Kustomize
layers() { # without metrics; tests/sources/many_services.sh has a Prometheus for those
    cp -R "$guide/kustomize" app
    exits 0 bash -eo pipefail -c "$(page_commands "$guide/kustomize.md" '2. Add a layer for the Canary' | sed 's/--prometheus [^ ]* --save-series [^ ]*//')"
}
built() { kubectl kustomize "app/$1" | kubectl patch --local -f - --type merge -p '{}' -o json | jq -cs "$2"; } # FOLDER FILTER
canary() { built "$1-layer" ".[] | select(.kind == \"Canary\") | $2"; }                                        # OVERLAY FILTER
own_values='[.metadata.namespace, .metadata.annotations["coalmine.dev/replicas"], .spec.autoscalerRef.name, .spec.service.hosts[], .spec.service.gatewayRefs[].name]'

test_the_component_copies_each_overlays_values() {
    layers
    equals "$(canary prod "$own_values")" '["shop",null,"web","shop.example.com","public"]'
    equals "$(canary staging "$own_values")" '["staging","2",null,"staging.example.com","internal"]'
    equals "$(built prod-layer 'map(select(.kind != "Canary"))')" "$(built prod .)"
    kubectl kustomize app/staging-layer >built.yaml
    exits 0 coalmine check built.yaml
    eval "$(page_commands "$guide/kustomize.md" '4. Take the Service, the route and `replicas` out' | grep -v '^kubectl')"
    sed -i s/shop.example.com/new.example.com/ app/prod/kustomization.yaml
    equals "$(canary prod "$own_values")" '["shop",null,"web","new.example.com","public"]'
    equals "$(built prod-layer 'map(.kind, (.spec.replicas | values)) | sort')" '["Canary","ConfigMap","Deployment","HorizontalPodAutoscaler"]'
    equals "$(built staging 'map(.kind) | sort')" '["ConfigMap","Deployment","HTTPRoute","Service"]'
}
test_the_components_version_follows_the_config_and_the_pods() {
    layers
    version() { canary prod '.metadata.annotations["coalmine.dev/version"]' >>versions; }
    version
    sed -i s/ERRORS=0/ERRORS=10/ app/base/kustomization.yaml && version
    sed -i s/3.11-slim/3.12-slim/ app/base/deployment.yaml && version
    sed -i s/readyz/healthz/ app/base/deployment.yaml && version
    sed -i 's/minReplicas: 4/minReplicas: 5/' app/prod/hpa.yaml && version
    equals "$(uniq -c versions | awk '{print $1}' | paste -sd' ')" '1 1 1 2'
}
test_the_component_follows_a_name_prefix() {
    layers
    echo 'namePrefix: test-' >>app/staging/kustomization.yaml
    equals "$(canary staging '[.metadata.name, .spec.targetRef.name, .spec.service.hosts[]]')" '["test-web","test-web","staging.example.com"]'
    echo 'namePrefix: live-' >>app/prod/kustomization.yaml
    equals "$(canary prod .spec.autoscalerRef.name)" '"live-web"'
}
test_a_canary_that_was_written_for_staging_gets_productions_autoscaler() {
    layers
    kubectl kustomize app/staging | coalmine init - >app/canary/canary.yaml 2>said
    equals "$(canary prod "$own_values")" '["shop",null,"web","shop.example.com","public"]'
}
test_both_examples_run_the_same_server() {
    diff <(sed -n '/command: #/,$p' "$guide/helm/templates/deployment.yaml") <(grep -A99 'command: #' "$guide/kustomize/base/deployment.yaml")
}

overlay() { # EXIT KUSTOMIZATION: of an overlay on the guide's base
    rm -rf app && mkdir -p app/prod && cp -R "$guide/kustomize/base" app
    echo "{resources: [../base], $2}" >app/prod/kustomization.yaml
    echo '{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: web}, spec: {hostnames: [a.example.com]}}' >patch.yaml
    exits "$1" coalmine init app
    [ "$1" = 0 ] || says 'hint: run: kustomize build app/prod | coalmine init -'
}
test_an_overlay_that_patches_the_application_must_be_built() {
    overlay 3 'patches: [{path: ../../patch.yaml}]'
    says 'an overlay patches HTTPRoute web'
    overlay 3 'patchesStrategicMerge: [../../patch.yaml]'
    overlay 3 'patches: [{path: missing.yaml}]'
    overlay 3 'patches: [{target: {kind: Service}, patch: "[]"}]'
    says 'patches Service web'
    overlay 3 'patches: [{target: {name: "w.*"}, patch: "[]"}]'
    overlay 3 'patches: [{target: {labelSelector: app=web}, patch: "[]"}]'
    overlay 3 'replicas: [{name: web, count: 9}]'
    says 'patches Deployment web'
    overlay 3 'commonLabels: {env: prod}'
    overlay 3 'components: [../other]'
    overlay 3 'replacements: [{targets: [{select: {kind: HTTPRoute}}]}]'
    overlay 3 'replacements: [{path: other.yaml}]'
    echo 'generatorOptions: {disableNameSuffixHash: true}' >>app/base/kustomization.yaml
    exits 0 coalmine init --in-place app
}
test_a_route_with_a_kustomization_of_its_own_counts_too() {
    overlay 0 'namespace: shop'
    mkdir app/routing && mv app/base/route.yaml app/routing && sed -i /route.yaml/d app/base/kustomization.yaml
    echo '{resources: [route.yaml], patches: [{path: ../../patch.yaml}]}' >app/routing/kustomization.yaml
    echo 'resources: [../base, ../routing]' >app/prod/kustomization.yaml
    exits 3 coalmine init app
    says 'kustomize build app/prod'
}
test_an_overlay_that_patches_other_objects_is_read() {
    overlay 0 'images: [{name: a, newTag: b}], patches: []'
    overlay 0 'replicas: [{name: cart, count: 9}]'
    overlay 0 'patches: [{target: {kind: ConfigMap}, patch: "[]"}]'
    overlay 0 'patches: [{patch: "{kind: Service, metadata: {name: cart}}"}]'
    says 'Leave the base and other shared files alone'
    says 'patch these out in the layer'
    ! sed -n '/^Next, in this order/,$p' "$err" | grep 'base/' || fail 'the steps name a file of the base'
}
test_a_route_with_another_name_leaves_in_the_layer() {
    overlay 0 'namespace: shop'
    sed -i 's/^  name: web/  name: site/' app/base/route.yaml
    exits 0 coalmine init app
    says 'delete HTTPRoute site with a patch in the layer'
}
test_in_place_a_generated_config_is_analysed() {
    overlay 0 'namespace: shop'
    echo 'generatorOptions: {annotations: {kustomize.toolkit.fluxcd.io/prune: disabled}}' >>app/base/kustomization.yaml
    kubectl kustomize app/prod >built.yaml
    exits 0 coalmine init --in-place built.yaml
    does_not_say CM762
    exits 0 coalmine init --in-place app
    does_not_say CM762
    sed -i 's/^generatorOptions.*/generatorOptions: {disableNameSuffixHash: true}/' app/base/kustomization.yaml
    exits 0 coalmine init --in-place app
    says CM762
}
as_application() { { printf 'apiVersion: argoproj.io/v1alpha1\nkind: Application\n' && cat; } | kubectl patch --local -f - --type merge -p '{}' -o json; }
test_all_input_but_a_chart_links_to_the_layer() {
    local tool mode
    kubectl kustomize "$guide/kustomize/staging" | sed 's/^  name: web-.*/&\n  annotations: {helm.sh\/resource-policy: keep}/' >built.yaml
    for tool in 'team: a' 'argocd.argoproj.io/instance: a' 'kustomize.toolkit.fluxcd.io/name: a'; do
        for mode in --in-place --name=web; do
            sed "s|^metadata:|&\n  labels: {$tool}|" built.yaml >marked.yaml
            exits 0 coalmine init "$mode" - <marked.yaml
            says 'such as a Kustomize base, leave those alone'
            says 'kustomize.md#2-add-a-layer-for-the-canary'
        done
        [[ $tool = argocd* ]] || does_not_say ignoreDifferences
        [[ $tool = argocd* ]] || continue
        as_application <"$root/docs/operations/gitops/application.yaml" >wanted
        { echo spec: && sed -n '/^    ignoreDifferences/,/^$/p' "$err"; } | as_application | diff wanted -
    done
    says 'the Service and the route stay in Git'
    equals "$(sed -n 's/^       //p' "$err")" '`replicas` of Deployment web'
}
test_the_guide_for_argo_cd_prints_the_shipped_settings() {
    as_application <"$root/docs/operations/gitops/application.yaml" >wanted
    sed -n '/^spec:/,/^```/p' "$guide/argo-cd.md" | sed '$d' | as_application | diff wanted -
}
deployed_by() { sed "s|^metadata:|&\n  labels: {$1: a}|"; } # LABEL
as_worker() { sed '/ ports: \[{name: http, containerPort/d; /readinessProbe/d'; }
test_argo_cd_always_ignores_the_bounds_of_a_worker() {
    render --set autoscaling.enabled=true -s templates/deployment.yaml -s templates/hpa.yaml | as_worker |
        deployed_by argocd.argoproj.io/instance | grep -v '^# Source' >worker.yaml
    exits 0 coalmine init worker.yaml
    says 'jsonPointers: [/spec/minReplicas, /spec/maxReplicas]'
    does_not_say managedFieldsManagers
}
test_init_says_which_edits_flux_drops() {
    local limit='later edits of the Service need kubectl; in-place mode has no such limit'
    kubectl kustomize "$guide/kustomize/prod" >plain.yaml
    deployed_by kustomize.toolkit.fluxcd.io/name <plain.yaml >flux.yaml
    exits 0 coalmine init plain.yaml
    says "$limit"
    exits 0 coalmine init flux.yaml
    says "$limit"
    says 'merge docs/operations/gitops/flux-ignore.yaml'
    exits 1 coalmine init --in-place flux.yaml # because of its generated ConfigMap
    says "follow docs/guides/in-place.md"
    does_not_say "$limit"
    does_not_say flux-ignore
}
test_the_limit_of_flux_needs_no_service_among_the_files() {
    render -s templates/deployment.yaml | deployed_by kustomize.toolkit.fluxcd.io/name | grep -v '^# Source' >web.yaml
    as_worker <web.yaml >worker.yaml
    exits 0 coalmine init web.yaml
    says 'later edits of the Service need kubectl'
    exits 0 coalmine init worker.yaml
    says 'Flux deploys it'
    does_not_say 'later edits of the Service'
}
run_cases
