#!/usr/bin/env bash
# shellcheck disable=SC2016 # the backticks are Markdown
# An unrendered folder says when Kustomize may change or omit our objects (CM020).
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

put() { # FILE LINE...
    mkdir -p "$(dirname "$1")"
    printf '%s\n' "${@:2}" >"$1"
}
kustomization() { put "app/$1/kustomization.yaml" "${@:2}"; }
prod() { kustomization prod 'resources: [../base]' 'namespace: prod' "$@"; }
write_app() { # [SED-SCRIPT OF THE CANARY]
    put app/base/canary.yaml 'apiVersion: flagger.app/v1beta1' 'kind: Canary' 'metadata: {name: web}' 'spec:' '  provider: istio' \
        '  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}' '  service: {port: 80}' '  analysis:' '    interval: 1m' '    threshold: 2' \
        '    stepWeights: [10, 50]' '    metrics: [{name: queue, templateRef: {name: queue}, thresholdRange: {max: 1}, interval: 1m}]'
    sed -i "${1-}" app/base/canary.yaml
    put app/base/queue.yaml '{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: queue},' \
        ' spec: {provider: {type: prometheus, address: "http://prometheus.test"}, query: max(queue)}}'
    kustomization base 'resources: [canary.yaml, queue.yaml]'
    kustomization dev 'resources: [../base]' 'namespace: dev'
    prod
}
check() { "$coalmine" check "${@:-app}" >"$out" 2>"$err" || [ $? = 1 ]; }
is_silent() { check "$@" && does_not_say CM020; }                   # [PATH]...
warns() { check "${@:2}" && grep "warning: .*$1.*CM020" "$out"; } # PATTERN [PATH]...

test_an_unlisted_object_is_named_unless_the_user_has_chosen_it() {
    write_app
    kustomization base 'resources: [canary.yaml]'
    warns 'no kustomization lists MetricTemplate queue.*kustomize build app/base'
    is_silent app app/base/queue.yaml
    mkdir app/base/plain
    mv app/base/queue.yaml app/base/plain
    warns 'no kustomization lists'
    is_silent app/base/plain
    put tests/a.yaml 'manifests: [../app/base/canary.yaml, ../app/base/plain/queue.yaml]' 'metrics: {queue: 0}' 'expect: {phase: Succeeded}'
    is_silent app tests
    exits 1 "$coalmine" test app tests # no scenario rolls a release back
    does_not_say CM020
    mv app/base/plain app
    is_silent
}

test_a_spare_variant_is_not_unlisted() {
    write_app
    cp app/base/canary.yaml app/prod/spare.yaml
    is_silent
}

test_a_kustomization_may_be_the_only_changed_file() {
    write_app
    echo 'images: [{name: web, newTag: "2"}]' >>app/prod/kustomization.yaml
    exits 0 "$coalmine" check --fail-on warning app/prod/kustomization.yaml
    exits 0 "$coalmine" check --fail-on warning app/base/kustomization.yaml
}

test_configurations_alone_change_no_canary() {
    write_app
    echo 'configurations: [names.yaml]' >>app/prod/kustomization.yaml
    is_silent app
    echo 'namePrefix: eu-' >>app/prod/kustomization.yaml
    exits 1 "$coalmine" check --fail-on warning app
    says CM020
}

test_a_base_that_was_not_read_is_named_if_it_has_our_objects() {
    write_app
    echo '{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: web}, spec: {series: [{name: up}]}}' >series.yaml
    exits 3 "$coalmine" check app/prod series.yaml
    does_not_say CM021
    says 'Canary web is left out, because this base was not read; run: kustomize build app/prod |'
    is_silent app/prod ./app/dev/../base
    put tests/a.yaml 'manifests: [../app/prod, ../app/base]' 'metrics: {queue: 0}' 'expect: {phase: Succeeded}'
    is_silent tests
    kustomization base 'resources: []'
    is_silent app/prod
}

test_overlays_with_their_own_templates_must_agree() {
    write_app
    kustomization base 'resources: [canary.yaml]'
    cp app/base/queue.yaml app/dev
    mv app/base/queue.yaml app/prod
    sed -i 's|base|&, queue.yaml|' app/{dev,prod}/kustomization.yaml
    is_silent
    sed -i s/max/min/ app/prod/queue.yaml
    warns 'MetricTemplate queue differs'
    kustomization . 'resources: [dev, prod]'
    warns 'MetricTemplate queue differs.*build app/prod'
}

test_overlays_may_not_move_what_a_shared_canary_names() {
    local host
    write_app 's/{name: queue}/{name: queue, namespace: dev}/'
    warns 'away from namespace dev.*build app/prod'
    does_not_say 'build app/dev'
    for host in web-canary web.example.com other-web-canary.dev web-canary.dev; do
        write_app "\$a\    webhooks: [{name: smoke, url: 'http://tester.tools/', metadata: {cmd: 'curl -f http://$host/'}}]"
        [ $host = web-canary.dev ] || is_silent
    done
    warns 'webhook smoke calls another namespace than prod'
}

test_a_field_that_is_not_harmless_is_named() {
    local field
    write_app
    for field in 'namePrefix: prod-' 'transformers: [t.yaml]' 'replacements: [{path: r.yaml}]' 'replacements: [{targets: [{select: {name: web}}]}]' \
        'commonAnnotations: {coalmine.dev/observe-only: queue}' 'patches: [{target: {labelSelector: a=b}, patch: "{kind: any, spec: {skipAnalysis: true}}"}]'; do
        prod "$field"
        warns "'${field%%:*}' is left out.*build app/prod"
        kustomization part 'kind: Component' "$field"
        prod 'components: [../part]'
        warns "'${field%%:*}' is left out.*build app/prod" app/base app/prod
        prod
        is_silent
    done
}

test_harmless_fields_pass() {
    write_app
    prod 'images: [{name: web, newTag: "2"}]' 'commonAnnotations: {team: shop}' 'labels: [{pairs: {a: b}}]' 'configMapGenerator: [{name: a}]' 'transformers: []' \
        'replacements: [{targets: [{select: {kind: Ingress}}]}]' 'patches: [{target: {kind: Deployment}, patch: "[]"}, {target: {name: cache}, patch: "[]"}]'
    kustomization other 'namePrefix: other-'
    is_silent
}

test_replicas_matter_only_for_replica_based_steps() {
    local field
    for field in 'replicas: [{name: web, count: 2}]' 'patches: [{patch: "{kind: Deployment, metadata: {name: web}, spec: {replicas: 2}}"}]' \
        'patches: [{target: {kind: Deployment, name: web}, patch: "[{op: add, path: /spec/replicas, value: 2}]"}]'; do
        write_app
        prod "$field"
        is_silent
        sed -i 's/istio/kubernetes/; s|^metadata: {|&annotations: {coalmine.dev/weight-by: pods}, |' app/base/canary.yaml
        warns 'build app/prod'
        prod "${field/web/cache}"
        is_silent
    done
}

test_a_patch_of_argo_cd_is_named() {
    write_app
    put app/argo.yaml '{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: shop},' \
        ' spec: {sources: [{path: app/prod, kustomize: {patches: [{target: {kind: Canary}, patch: "[]"}]}}]}}'
    warns 'argocd app manifests shop'
}

test_added_labels_may_give_the_selector() {
    write_app
    printf -- '---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {tier: web}}}}\n' >>app/base/canary.yaml
    check
    says CM713
    kustomization part 'kind: Component' 'commonLabels: {app: web}'
    prod 'components: [../part]'
    check
    does_not_say CM713
}

test_kustomizations_that_include_each_other_end() {
    write_app
    kustomization base 'kind: Component' 'resources: [canary.yaml, queue.yaml, ../prod, .]' 'commonLabels: {a: b}'
    is_silent
}

test_diff_names_the_overlay_that_has_lost_a_canary() {
    write_app
    cp -r app before
    mv app/dev app/staging
    exits 0 "$coalmine" diff before app
    says unchanged
    mv app/staging app/dev
    kustomization prod 'resources: []'
    echo 'ignore: [{id: CM020, reason: built}]' >.coalmine.yaml
    exits 0 "$coalmine" diff --exit-code before app
    says '? The overlay `app/prod` no longer includes Canary `web`.'
    does_not_say app/dev
    does_not_say unchanged
    rm -r app/prod
    exits 0 "$coalmine" diff -o text before app
    says '? The overlay app/prod no longer includes Canary web.'
}

test_diff_names_an_overlay_on_which_another_was_built() {
    write_app
    cp -r app before
    put before/dev/kustomization.yaml 'resources: [../prod]' 'namespace: dev'
    kustomization prod 'resources: []'
    exits 0 "$coalmine" diff before app
    says '? The overlay `app/prod` no longer includes Canary `web`.'
    does_not_say unchanged
}

run_cases
