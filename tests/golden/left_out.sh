#!/usr/bin/env bash
# Nothing is left out in silence, and the files of other programs do no harm.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
base=$root/docs/checks/base.yaml

put() { # FILE LINE...
    mkdir -p "$(dirname "$1")"
    printf '%s\n' "${@:2}" >"$1"
}
canary() { put "$1" "$(sed "${2-}" "$base")"; } # FILE [SED-SCRIPT]
chart() {                                       # FOLDER
    put "$1/Chart.yaml" 'name: web'
    canary "$1/templates/canary.yaml" 's/stepWeight: 10/stepWeight: {{ .Values.step }}/'
}
patched() { # FOLDER
    canary "$1/canary.yaml"
    put "$1/kustomization.yaml" 'resources: [canary.yaml, map.yaml]' 'patches:' \
        '  - {target: {kind: Canary}, patch: "[{op: replace, path: /spec/analysis/threshold, value: 99}]"}'
}
series() { put "$1" "{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {$2}, spec: {series: []}}"; }
scenario() { put "$1" "${@:2}" 'model: {requests: 100}' 'expect: {phase: Succeeded}'; }
with_template() { canary "$1" '/namespace: test/d; s/- name: request-success-rate/- name: success\n        templateRef: {name: success}/'; }
template() { # FILE
    put "$1" 'apiVersion: flagger.app/v1beta1' 'kind: MetricTemplate' 'metadata: {name: success}' 'spec:' \
        '  provider: {type: prometheus, address: "http://prometheus:9090"}' '  query: |' \
        '    100 * sum(rate(http_requests_total{namespace="{{ namespace }}", app="{{ target }}", code!~"5.."}[1m]))' \
        '    / sum(rate(http_requests_total{namespace="{{ namespace }}", app="{{ target }}"}[1m]))'
}

is_named_everywhere() { # TEXT: for the folder deploy
    local format verb
    for format in text json sarif junit tap github; do
        exits 1 "$coalmine" check --fail-on warning -o $format deploy
        grep -qF "$1" "$out"
    done
    for format in text tap junit json; do
        exits 1 "$coalmine" test -o $format deploy
        grep -qF "$1" "$out"
    done
    equals "$(jq -c '[.passed, (.cases, .omitted | length)]' "$out")" '[1,1,1]'
    exits 0 "$coalmine" diff deploy deploy --runs 1
    equals "$(grep -c '^> Not compared: .*deploy/' "$out")" 1
    does_not_say unchanged
    for verb in check explain render simulate; do
        exits 0 "$coalmine" $verb deploy
        equals "$(cat "$out" "$err" | grep -cF "$1")" 1
    done
}

test_a_canary_in_a_chart_is_named() {
    canary deploy/api.yaml
    chart deploy/web
    is_named_everywhere 'helm template deploy/web | coalmine'
}

test_diff_names_a_patch_once_even_if_only_the_old_side_has_it() {
    patched before
    patched after
    tail -n 1 after/kustomization.yaml >last-line && cat last-line >>after/kustomization.yaml
    exits 0 "$coalmine" diff before after
    equals "$(grep 'Not compared' "$out" | cut -d: -f2)" ' `after/kustomization.yaml`'
    rm after/kustomization.yaml
    exits 0 "$coalmine" diff before after
    says 'Not compared: `before/kustomization.yaml`'
    does_not_say unchanged
}

test_an_inline_patch_is_named() {
    patched deploy
    is_named_everywhere 'kustomize build deploy | coalmine'
}

test_an_unused_metric_series_is_named() {
    canary deploy/api.yaml
    series deploy/series.yaml 'name: podinfo-series'
    is_named_everywhere 'MetricSeries podinfo-series is left out'
    says 'test/podinfo'
}

test_other_forms_of_patches_are_named() {
    canary base/canary.yaml
    put part/kustomization.yaml 'kind: Component' 'patchesJson6902: [{target: {name: podinfo}, path: ops.yaml}]'
    put part/ops.yaml '- {op: remove, path: /spec/analysis/metrics}'
    put prod/kustomization.yaml 'components: [../part]'
    put qa/kustomization.yaml 'replacements: [{targets: [{select: {kind: Canary}}]}]'
    put flux.yaml '{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: apps},' \
        ' spec: {path: ./base, patches: [{target: {kind: Canary}, patch: "[]"}]}}'
    exits 0 "$coalmine" check .
    says 'part/kustomization.yaml:2: warning: this Canary patch is left out; run: kustomize build prod |'
    says 'kustomize build qa |'
    says 'flux build kustomization apps'
}

test_a_patch_concerns_only_what_it_may_change() {
    patched deploy
    put deploy/map.yaml '{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}'
    canary deploy/unlisted.yaml
    exits 1 "$coalmine" check --fail-on warning deploy/canary.yaml
    exits 0 "$coalmine" check --fail-on warning deploy/map.yaml deploy/unlisted.yaml
}

test_a_patch_above_a_file_is_found_from_any_folder() {
    patched app
    canary app/base/canary.yaml
    put app/kustomization.yaml "$(sed 's|canary.yaml|base/&|' app/kustomization.yaml)"
    mkdir other app/base/tests
    cd other || return
    exits 1 "$coalmine" check --fail-on warning ../app/base/canary.yaml
    says 'kustomize build ../app |'
    cd ../app/base/tests || return
    exits 1 "$coalmine" check --fail-on warning ./../canary.yaml
    says 'this Canary patch is left out'
}

test_a_patch_behind_scenarios_is_named_once() {
    patched deploy
    scenario tests/a.yaml 'canary: ../deploy'
    scenario tests/more/b.yaml 'canary: ../../deploy/canary.yaml'
    for words in {test,check,simulate}' tests' 'test tests ./deploy'; do
        # shellcheck disable=SC2086 # words are wanted
        exits "$([[ $words == test* ]] && echo 1 || echo 0)" "$coalmine" $words
        equals "$(cat "$out" "$err" | grep -c 'patch is left out')" 1
    done
}

test_the_command_can_be_pasted() {
    put "my \$app/Chart.yaml" 'name: all'
    chart "my \$app/charts/web"
    exits 3 "$coalmine" check .
    says "helm template 'my \$app' |"
}

test_suppressions_also_suit_the_step_that_renders() {
    chart deploy/web
    patched deploy/api
    put .coalmine.yaml 'failOn: warning' 'ignore:' '- {id: CM019, paths: [deploy/web/**], reason: rendered}' '- {id: CM020, reason: built}'
    exits 0 "$coalmine" check deploy
    exits 0 "$coalmine" check deploy/web
    exits 0 "$coalmine" check - <"$base"
    exits 0 "$coalmine" test --require-expect deploy
    put .coalmine.yaml 'exclude: [deploy/web/**]'
    exits 1 "$coalmine" test deploy
    does_not_say helm
}

test_a_run_that_saw_no_canary_fails() {
    chart web
    for verb in check test simulate explain; do
        exits 3 "$coalmine" $verb web
        for text in '' '---\n# Source: a\n' 'Pulled: r/web:1\nDigest: sha256:1\n'; do
            printf %b "$text" | exits 3 "$coalmine" $verb "$base" -
            says 'the input is empty'
        done
    done
    exits 3 "$coalmine" check -o junit <(true)
    says '<failure'
}

test_files_without_canaries_pass() {
    exits 0 "$coalmine" check /dev/null
    exits 0 "$coalmine" check - </dev/null
    put web/Chart.yaml 'name: web'
    put web/templates/role.yaml 'kind: Role' 'rules: [{apiGroups: [flagger.app]}]'
    put web/templates/probe.yaml 'apiVersion: canaries.flanksource.com/v1' 'kind: Canary'
    put prod/kustomization.yaml 'patches:' '- patch: "{kind: ConfigMap, metadata: {annotations: {flagger.app/config-tracking: disabled}}}"'
    exits 0 "$coalmine" check --fail-on info . "$root/charts/coalmine"
}

test_a_metric_series_may_serve_a_scenario_alone() {
    series tests/series.yaml 'name: podinfo'
    canary deploy/api.yaml
    scenario tests/a.yaml 'manifests: [../deploy, series.yaml]'
    for verb in check test simulate; do
        exits 0 "$coalmine" $verb tests
        does_not_say CM021
    done
}

test_a_metric_series_of_another_namespace_or_kind_is_named() {
    canary api.yaml '/namespace: test/d'
    series series.yaml 'name: podinfo, namespace: prod'
    exits 1 "$coalmine" test --require-expect .
    says "target: default/podinfo"
    exits 0 "$coalmine" test --require-expect -n prod .
    sed -i s/MetricSeries/MetricsSeries/ series.yaml
    exits 3 "$coalmine" test .
    says "did you mean 'MetricSeries'?"
}

test_helms_documents_are_no_scenarios() {
    canary api.yaml
    put a.yaml 'canary: {enabled: true, stepWeight: 20}'
    put b.yaml 'replicaCount: 2' 'canary: {analysis: {interval: 1m}}'
    put c.yaml 'metrics: {port: 9090}'
    put env/d.yaml 'canary: {analysis: {interval: 1m}}'
    for verb in test simulate explain; do
        "$coalmine" $verb api.yaml >alone 2>/dev/null
        exits 0 "$coalmine" $verb .
        diff alone "$out"
        exits 0 "$coalmine" $verb api.yaml ./?.yaml
        diff alone "$out"
    done
    printf 'Pulled: r/web:1\nDigest: sha256:1\n---\n' | cat - api.yaml | exits 0 "$coalmine" test -
    put e.yaml 'canary: {analysis: {interval: 1m}}' 'expcet: {phase: Failed}'
    exits 3 "$coalmine" test .
    says 'did you mean expect?'
}

test_what_may_be_a_scenario_is_played_or_named() {
    local spec='canary: {analysis: {threshold: 2, stepWeights: [10]}}'
    canary api.yaml
    put bare.yaml "$spec"
    put misspelt.yaml "$spec" 'metrcs: {}'
    put values-prod.yaml "$spec"
    for verb in test simulate explain; do
        exits 0 "$coalmine" $verb .
        says "bare.yaml: left out as Helm's values"
        says "misspelt.yaml: left out as Helm's values"
        does_not_say values-prod
    done
    put a.yaml 'title: a' 'canary: {skipAnalysis: true}'
    put b.yaml 'title: b' "${spec/analysis/canaryAnalysis}"
    exits 0 "$coalmine" test .
    says '2 scenarios'
    put c.yaml 'trace: true' "${spec/analysis/analysys}"
    exits 3 "$coalmine" test .
    says analysys
}

test_only_an_error_in_the_policy_withholds_the_verdict() {
    canary api.yaml 's/^spec:/&\n  autoscalerRef: {apiVersion: autoscaling\/v2, kind: HorizontalPodAutoscaler, name: podinfo}/'
    put hpa.yaml '{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo, namespace: test},' \
        ' spec: {scaleTargetRef: {kind: Deployment, name: cart}}}'
    exits 3 "$coalmine" test .
    says CM702
    says 'test/podinfo: promotes a healthy release'
    sed -i s/threshold:/treshold:/ api.yaml
    exits 3 "$coalmine" test .
    does_not_say promotes
}

test_a_canary_with_an_error_is_not_called_ok() {
    canary api.yaml
    put app.yaml '{apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo, namespace: test}, spec: {selector: {matchLabels: {service: a}},' \
        ' template: {metadata: {labels: {service: a}}, spec: {containers: [{name: app, image: "app:1"}]}}}}'
    exits 3 "$coalmine" test .
    says CM713
    says 'but only once its error is fixed'
    equals "$(grep -c '^ok' "$out")" 0
    sed -i 's/service: a/app: a/g' app.yaml
    exits 0 "$coalmine" test .
    equals "$(grep -c '^ok' "$out")" 1
}

test_a_wrong_template_is_not_called_missing() {
    with_template api.yaml
    template t.yaml
    sed -i 's/sum(rate/sum((rate/' t.yaml
    exits 3 "$coalmine" test .
    says 'not tested, because MetricTemplate success has an error'
    does_not_say 'not in the files'
}

test_overlays_share_the_template_of_their_base() {
    template base/t.yaml
    put base/kustomization.yaml 'resources: [t.yaml]'
    for name in dev qa; do
        with_template $name/c.yaml
        put $name/kustomization.yaml "namespace: $name" 'resources: [../base, c.yaml]'
    done
    scenario s.yaml 'canary: {from: ., name: qa/podinfo}'
    exits 0 "$coalmine" test --require-expect .
    says 'dev/podinfo: promotes a healthy release; stops 50% errors'
    exits 1 "$coalmine" test dev
    says 'kustomize build dev | coalmine test -'
}

test_two_canaries_of_one_name_are_told_apart() {
    canary dev/c.yaml
    canary qa/c.yaml
    for format in text tap junit; do
        exits 0 "$coalmine" test -o $format .
        says 'test/podinfo (dev/c.yaml:'
        says 'test/podinfo (qa/c.yaml:'
    done
}

test_links_in_a_circle_end() {
    canary deploy/z/c.yaml
    canary outside/c.yaml s/podinfo/web/
    ln -s .. deploy/z/up
    ln -s . deploy/self
    ln -s z deploy/a
    ln -s ../outside deploy/b
    exits 0 "$coalmine" test -o json deploy
    equals "$(jq -r '[.cases[].file] | join(" ")' "$out")" 'deploy/z/c.yaml deploy/b/c.yaml'
    exits 0 "$coalmine" check 'deploy/**/a/*.yaml'
    says '(1 Canary)'
}

test_scenarios_that_share_a_folder_keep_their_namespaces() {
    with_template deploy/c.yaml
    template deploy/t.yaml
    scenario tests/a.yaml 'canary: {from: ../deploy, name: one/podinfo, namespace: one}'
    scenario tests/b.yaml 'canary: {from: ../deploy, name: podinfo.two, namespace: two}'
    scenario tests/c.yaml 'canary: ../deploy'
    exits 0 "$coalmine" simulate tests
    for ns in one two default; do says "$ns/podinfo: Succeeded"; done
}

test_convert_reads_folders_globs_and_lists() {
    canary deploy/c.yaml '/^#/d'
    put deploy/values.yaml 'canary: {enabled: true}'
    as_list() { echo 'apiVersion: v1'; echo 'items:'; sed -s 's/^/  /; 1s/^ /-/' "$1" "$1"; echo 'kind: List'; }
    exits 1 "$coalmine" convert --provider linkerd deploy/c.yaml # its query changes
    cp "$out" made
    grep -q 'provider: linkerd' made
    for form in deploy 'dep*/*.yaml'; do
        exits 1 "$coalmine" convert --provider linkerd "$form"
        diff made "$out"
    done
    as_list deploy/c.yaml | exits 1 "$coalmine" convert --provider linkerd -
    diff <(as_list made) "$out"
    for indent in 0 4; do
        jq -n --indent $indent '{kind: "List", items: [{apiVersion: "flagger.app/v1beta1", kind: "Canary", metadata: {name: ("a", "b"), annotations: {by: "Zoë"}}}
            | .spec = {targetRef: {apiVersion: "apps/v1", kind: "Deployment", name: .metadata.name}, service: {port: 80},
                       analysis: {interval: "1m", threshold: 2, stepWeight: 50}}]}' | exits 0 "$coalmine" convert --provider linkerd -
        equals "$("$coalmine" explain "$out" | grep -c 'canary on linkerd')" 2
    done
}

test_convert_takes_only_the_objects_of_a_folder() {
    cp "$root/docs/migrate/rollout.yaml" .
    exits 1 "$coalmine" convert rollout.yaml
    cp "$out" made
    put kustomization.yaml 'apiVersion: kustomize.config.k8s.io/v1beta1' 'kind: Kustomization'
    put values.yaml 'replicas: 2'
    exits 1 "$coalmine" convert .
    diff made "$out"
}

test_init_reads_globs_and_lists_but_no_scenarios() {
    put deploy/all.yaml '{kind: List, items: [{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},' \
        ' template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, ports: [{containerPort: 80}]}]}}}}]}'
    put deploy/s.yaml 'expect: {phase: Failed}' --- '{apiVersion: apps/v1, kind: Deployment, metadata: {name: other}}'
    exits 0 "$coalmine" init 'dep*/*.yaml'
    says 'kind: Canary'
    put deploy/service.yaml 'apiVersion: v1' 'kind: [Service'
    exits 3 "$coalmine" init deploy
    says 'deploy/service.yaml:'
}

test_a_hidden_folder_is_named() {
    canary deploy/canary.yaml
    canary deploy/.k8s/prod/canary.yaml 's/podinfo/other/'
    is_named_everywhere 'deploy/.k8s'
    exits 1 "$coalmine" check --fail-on warning deploy
    says 'its folder is hidden; run: coalmine check deploy/.k8s [CM023]'
    for words in 'deploy deploy/.k8s' 'deploy ./deploy/.k8s/prod/' 'deploy deploy/.k8s/prod/canary.yaml' '--exclude deploy/.k8s deploy'; do
        # shellcheck disable=SC2086 # several words
        exits 0 "$coalmine" check --fail-on warning $words
    done
    rm deploy/canary.yaml
    exits 3 "$coalmine" check deploy
    says CM023
}
test_other_hidden_files_are_skipped_in_silence() {
    canary canary.yaml
    canary .git/canary.yaml
    canary ..data/canary.yaml
    canary .backup.yaml
    put .github/broken.yaml '{{ not YAML'
    mkdir .schemas
    "$coalmine" schema canary >.schemas/canary.json
    exits 0 "$coalmine" check --fail-on warning .
    exits 0 "$coalmine" test --require-expect .
}
test_with_argo_a_rollout_is_named_like_a_canary() {
    put chart/Chart.yaml 'name: shop'
    put chart/templates/rollout.yaml "$(sed 's/replicas: 4/replicas: {{ .Values.pods }}/' "$root/docs/migrate/rollout.yaml")"
    put chart/templates/scaler.yaml 'kind: ScaledObject' 'spec:' '  scaleTargetRef:' '    apiVersion: argoproj.io/v1alpha1' \
        '    kind: Rollout' '  triggers: [{metadata: {query: up}}]'
    exits 0 "$coalmine" check --fail-on warning chart
    exits 3 "$coalmine" check --argo chart
    says 'rollout.yaml:3: warning: this Rollout is left out, because it is in a Helm chart; run: helm template chart | coalmine check --argo - [CM019]'
    does_not_say scaler.yaml
    put base/kustomization.yaml 'resources: [rollout.yaml]'
    cp "$root/docs/migrate/rollout.yaml" base/
    exits 1 "$coalmine" test --argo --require-expect base chart
    says 'coalmine test --argo - [CM019]'
    put prod/steps.yaml 'apiVersion: argoproj.io/v1alpha1' 'kind: Rollout' 'metadata: {name: shop}' 'spec: {strategy: {canary: {steps: []}}}'
    for patch in 'path: steps.yaml' 'target: {kind: AnalysisTemplate}, patch: "[]"' 'target: {name: shop}, patch: "[{op: remove, path: /spec/strategy/canary/analysis}]"'; do
        put prod/kustomization.yaml 'resources: [../base]' "patches: [{$patch}]"
        exits 0 "$coalmine" check --fail-on warning base prod
        exits 1 "$coalmine" check --argo --fail-on warning base prod
        says 'kustomize build prod | coalmine check --argo - [CM020]'
        rm -f prod/steps.yaml
    done
}
test_a_foreign_file_with_a_key_of_scenarios_is_skipped() {
    canary canary.yaml
    put en.json '{"home": "Home", "timeline": "Timeline", "salary": "Salary"}'
    put story.yaml 'title: Our story' 'timeline:' '  - {at: 2019, text: founded}'
    put load.yaml 'url: http://shop' 'expect:' '  status: 200'
    put broken.yaml 'expect: {{ .Status }}' '- x'
    exits 0 "$coalmine" test --require-expect .
    exits 0 "$coalmine" check --fail-on warning .
    exits 0 "$coalmine" explain .
    exits 3 "$coalmine" test load.yaml
}
test_a_misspelt_scenario_still_breaks_the_test() {
    canary canary.yaml
    for text in 'canery: canary.yaml|expect: {phaze: Failed}' 'cnr: canary.yaml|expect: {phase: Failed}' 'expect: {phase: Failed}' \
        'canary: canary.yaml|expect: Failed' 'manifest: [canary.yaml]|timeline: []' 'timeline: [{at: 1m, deploy: v2}]' \
        'canary: canary.yaml|expekt: {phase: Failed}' 'runs: [{expect: {phase: Failed}}]' 'canary: [|expect: {phase: Failed}'; do
        tr '|' '\n' <<<"$text" >scenario.yaml
        exits 3 "$coalmine" test .
        says scenario.yaml
    done
}
test_the_report_of_helm_install_gets_one_line() {
    local head=('NAME: web' 'STATUS: pending-install' 'COMPUTED VALUES:' 'canary:' '  weight: 10' 'HOOKS:' 'MANIFEST:' --- '# Source: web/templates/canary.yaml' "$(cat "$base")")
    put report "${head[@]}"
    exits 0 "$coalmine" test --require-expect - <report
    for notes in $'1. Run:\n  echo "Then open: the address"' '  Thank you.'; do
        put report "${head[@]}" '' NOTES: "$notes"
        for verb in check test explain simulate render sweep; do
            "$coalmine" $verb - <report >"$out" 2>"$err" && fail "$verb takes it"
            says "helm template"
            does_not_say templates/canary.yaml
            equals "$(cat "$out" "$err" | grep -c 'error: ')" 1
        done
    done
}

test_an_excluded_folder_is_excluded_for_every_command() {
    local verb
    canary deploy/canary.yaml
    canary .cache/copy/canary.yaml
    put legacy/deep/broken.yaml 'apiVersion: flagger.app/v1beta1' 'kind: Canary' 'spec: ['
    echo 'exclude: [.cache, legacy]' >.coalmine.yaml
    for verb in 'check --fail-on warning' 'test --require-expect' simulate explain; do
        # shellcheck disable=SC2086 # the options are words
        exits 0 "$coalmine" $verb .
        does_not_say .cache
        does_not_say legacy
    done
    exits 3 "$coalmine" test legacy/deep # a folder above the named one does not count
    says broken.yaml
}

run_cases
