#!/usr/bin/env bash
# shellcheck disable=SC2016 # the backticks are Markdown
# The steps of docs/ci/github-chart.yml, as GitHub runs them in the merge of a pull request, on a chart from `helm create`.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/workflow.sh
. "$root/tests/support/workflow.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=${coalmine%/*}:$tools:$root/tests/support:$PATH GIT_CONFIG_GLOBAL=/dev/null KUBECONFIG=/dev/null
command -v helm >/dev/null || skip 'no helm'
workflow=$root/docs/ci/github-chart.yml

# A new runner, with the variables of that entry of the workflow's matrix.
begin_job() { # ENVIRONMENT [EXIT CODE OF THE FIRST STEP]
    local key
    for key in name render namespace tests; do
        grep -qF "${key^^}: \${{ matrix.$key }}" "$workflow" || fail "the job lacks the variable ${key^^}"
        export "${key^^}=$(sed -n "/- name: $1/,+3 { s/^ *[# -]*$key: //p }" "$workflow" | sed 's/ #.*//')"
    done
    rm -rf "$work/runner" && mkdir "$work/runner" # a runner that is kept empties this folder, and leaves .git as it is
    export RUNNER_TEMP=$work/runner GITHUB_STEP_SUMMARY=$work/runner/summary.md GITHUB_OUTPUT=$work/runner/output GITHUB_REPOSITORY=me/shop NUMBER=7
    RENDER=${render-$RENDER} step "${2-0}" Render
}
post() { # [EXIT CODE OF DIFF]
    [ ! -s "$GITHUB_OUTPUT" ] || step "${1-0}" Compare
    step 0 Describe
    step 0 Comment
}
comment() { jq -r ".[$1].body" "$GH_STORE" | sed 1d; } # INDEX

commit() { git add -A && git commit -q --allow-empty -m "$1"; }
new_repository() {
    export GH_STORE=$PWD/comments.json
    echo '[]' >"$GH_STORE"
    git init -q shop
    cd shop
    git config user.name test
    git config user.email test@example.com
    commit start
}
add_chart() {
    helm create chart >/dev/null
    echo 'replicaCount: 2' >chart/values-staging.yaml
    sed -i 's/^replicaCount: .*/replicaCount: 4/' chart/values.yaml
    helm template web ./chart -n shop | coalmine init --in-place -n shop - >canary.yaml 2>/dev/null
    mv canary.yaml chart/templates/
    "$root/tests/docs/edit.pl" "$root/README.md" chart/templates/canary.yaml
}
pull_request() { # COMMAND...
    git checkout -qb change
    "$@"
    commit change
    git checkout -q -
    git merge -q --no-ff -m merge change
}
save_incident() {
    helm template web ./chart -n shop >"$work/chart.yaml"
    exits 0 coalmine audit -n shop - --generate --since 7d --history "$work/history.db" --runs 100 <"$work/chart.yaml"
    exits 0 coalmine audit -n shop - --history "$work/history.db" --incident '2026-01-10 14:40' --runs 200 --save tests/january.yaml <"$work/chart.yaml"
}

test_the_pull_request_that_adds_the_chart_passes() {
    new_repository
    pull_request add_chart
    begin_job production
    step 0 Check
    step 0 Test
    says 'stops 50% errors'
    post
    comment 0 | grep -qF '`shop/web-chart` is new'
}

test_a_loosened_bound_fails_a_saved_incident_and_each_environment_has_one_comment() {
    new_repository
    add_chart
    save_incident
    commit chart
    pull_request sed -i 's/min: 99/min: 80/' chart/templates/canary.yaml
    for _ in 1 2; do
        begin_job production
        step 0 Check
        step 1 Test
        says 'FAILED tests/january.yaml'
        post
    done
    equals "$(comment 0 | sed -n 3p)" '`shop/web-chart`: `min: 99 → 80` in `request-success-rate`'
    comment 0 | sed '/^<details>/,$d' | grep -qF '`tests/january.yaml` ends differently: Failed → **Succeeded**'
    render='helm template web chart -n staging -f chart/values-staging.yaml' begin_job staging
    step 0 Check
    step 0 Test
    post
    equals "$(comment 1 | sed -n 3p)" '`staging/web-chart`: `min: 99 → 80` in `request-success-rate`'
    equals "$(comment 1 | sed -n 1p)" '**Environment: staging**'
    equals "$(jq length "$GH_STORE")" 2
}

test_a_new_image_gets_no_comment_but_updates_one_that_exists() {
    new_repository
    add_chart
    commit chart
    pull_request sed -i 's/^appVersion: .*/appVersion: "2"/' chart/Chart.yaml
    begin_job production
    post
    equals "$(jq length "$GH_STORE")" 0
    echo '[{"id": 1, "body": "<!-- coalmine diff: production --> Worse"}]' >"$GH_STORE"
    post
    equals "$(comment 0 | sed 1,2d)" '`shop/web-chart`: the release policy is unchanged.'
}

test_a_dependency_need_not_be_committed() {
    new_repository
    add_chart
    mkdir common
    echo '{apiVersion: v2, name: common, version: 0.1.0, type: library}' >common/Chart.yaml
    echo 'dependencies: [{name: common, version: 0.1.0, repository: "file://../common"}]' >>chart/Chart.yaml
    commit chart
    pull_request sed -i 's/min: 99/min: 98/' chart/templates/canary.yaml
    begin_job production
    step 0 Check
    step 0 Test
    post
    comment 0 | grep -qF '`min: 99 → 98`'
}

test_the_report_of_a_download_is_skipped_but_its_lines_count() {
    local first
    for first in 'Saving 1 charts' 'Hang tight while we grab the latest from your chart repositories...' 'Getting updates for unmanaged Helm repositories...'; do
        printf '%s\n' "$first" 'Downloading common from repo oci://registry.test' 'Pulled: registry.test/common:1' 'Digest: sha256:1' 'Deleting outdated charts' --- >report
        cat report "$root/docs/checks/base.yaml" >rendered.yaml
        exits 0 coalmine test rendered.yaml
        coalmine convert --provider linkerd rendered.yaml >converted.yaml || true
        exits 0 coalmine test converted.yaml
        sed -i 's/threshold:/treshold:/' rendered.yaml
        exits 1 coalmine check rendered.yaml
        says "rendered.yaml:$(sed -n '/treshold/=' rendered.yaml):"
    done
    sed /^Deleting/d report | cat - "$root/docs/checks/base.yaml" | exits 3 coalmine test -
}

test_no_workflow_for_pull_requests_reads_what_a_fork_lacks() {
    exits 1 grep -P '\b(vars|secrets)\.(?!COALMINE_TOKEN)' "$root"/docs/ci/github-*.yml
}

test_no_workflow_filters_by_paths_because_its_check_would_stay_pending() {
    exits 1 grep -E '^ +paths(-ignore)?:' "$root"/docs/ci/github-*.yml
}

test_the_clone_of_a_private_copy_gets_the_token() {
    local file helper
    for file in "$root"/docs/ci/github-{chart,comment,services,workflow}.yml; do
        helper=$(sed -n "s/.*credential.helper='\(.*\)' clone.*/\1/p" "$file")
        TOKEN=abc GIT_TERMINAL_PROMPT=0 git -c credential.helper="$helper" credential fill <<<url=https://git.test | grep -x password=abc
    done
}

test_a_pull_request_without_manifests_needs_no_coalmine() {
    new_repository
    add_chart
    commit chart
    pull_request touch README.md
    begin_job production
    [ ! -s "$GITHUB_OUTPUT" ]
    post
    equals "$(jq length "$GH_STORE")" 0
}

test_a_random_password_is_no_change_and_hides_none() {
    new_repository
    add_chart
    echo '{apiVersion: v1, kind: Secret, metadata: {name: web}, stringData: {key: {{ randAlphaNum 20 | quote }} }}' >chart/templates/secret.yaml
    commit chart
    pull_request touch README.md
    begin_job production
    [ ! -s "$GITHUB_OUTPUT" ]
    sed -i 's/min: 99/min: 80/' chart/templates/canary.yaml
    commit looser
    begin_job production
    [ -s "$GITHUB_OUTPUT" ]
}

test_a_chart_that_was_broken_before_stops_only_changes_of_manifests() {
    new_repository
    add_chart
    echo '{{ fail "broken" }}' >chart/templates/broken.yaml
    commit chart
    pull_request touch README.md
    begin_job production
    says 'production cannot be rendered'
    [ ! -s "$GITHUB_OUTPUT" ]
    sed -i 's/min: 99/min: 80/' chart/templates/canary.yaml
    commit looser
    begin_job production 1
    rm chart/templates/broken.yaml
    commit repair
    begin_job production
    [ -s "$GITHUB_OUTPUT" ]
    post
    comment 0 | grep '^? .*cannot be rendered.*not compared'
}

test_a_failure_replaces_the_earlier_verdict_and_its_repair_passes() {
    new_repository
    add_chart
    commit chart
    echo '[{"id": 1, "body": "<!-- coalmine diff: production --> Safe"}]' >"$GH_STORE"
    pull_request sed -i 's/threshold:/treshold:/' chart/templates/canary.yaml
    begin_job production
    post 3
    comment 0 | grep -F '**No verdict:** `diff`'
    sed -i 's/treshold:/threshold:/' chart/templates/canary.yaml
    commit repair
    begin_job production
    post
    comment 0 | grep -F 'is new'
    comment 0 | grep '^? .*has an error.*not compared'
    render=false begin_job production 1
    post
    comment 0 | grep -F '**No verdict:**'
}

test_a_canary_that_is_switched_off_is_removed() {
    new_repository
    add_chart
    sed -i -e '1i {{- if .Values.canary }}' -e '$a {{- end }}' chart/templates/canary.yaml
    echo 'canary: true' >>chart/values.yaml
    commit chart
    pull_request sed -i 's/^canary: true/canary: false/' chart/values.yaml
    begin_job production
    post
    comment 0 | grep -F '`shop/web-chart` is removed'
}

test_a_patch_of_a_kustomize_layer_is_compared() {
    new_repository
    mkdir -p app/base app/staging-layer
    sed '/namespace: test/d' "$root/docs/checks/base.yaml" >app/base/canary.yaml
    echo 'resources: [canary.yaml]' >app/base/kustomization.yaml
    echo '{resources: [../base], patches: [{target: {kind: Canary}, patch: "- {op: replace, path: /spec/analysis/metrics/0/thresholdRange/min, value: 99}"}]}' \
        >app/staging-layer/kustomization.yaml
    commit layer
    pull_request sed -i 's/value: 99/value: 80/' app/staging-layer/kustomization.yaml
    begin_job staging
    step 0 Test
    post
    comment 0 | grep -F '`min: 99 → 80`'
    equals "$(comment 0 | grep -c 'Not compared')" 0
}

test_a_mistake_in_the_canary_fails_the_check() {
    new_repository
    add_chart
    commit chart
    pull_request sed -i 's/threshold:/treshold:/' chart/templates/canary.yaml
    begin_job production
    step 1 Check
    says 'chart/templates/canary.yaml'
}

run_cases
