#!/usr/bin/env bash
# shellcheck disable=SC2016 # the backticks are Markdown
# The steps of docs/ci/github-chart.yml, as GitHub runs them in the merge of a pull request, on a chart from `helm create`.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=${coalmine%/*}:$tools:$root/tests/support:$PATH GIT_CONFIG_GLOBAL=/dev/null KUBECONFIG=/dev/null
command -v helm >/dev/null || skip 'no helm'
workflow=$root/docs/ci/github-chart.yml

step() { # CODE NAME
    local script
    script=$(awk -v name="- name: $2" 'index($0, name) { on = 1 } on == 1 && /run: \|/ { on = 2; next }
        on == 2 { if ($0 !~ /^          / && NF) exit; print substr($0, 11) }' "$workflow")
    [ -n "$script" ] || fail "the workflow has no step $2"
    exits "$1" bash --noprofile --norc -e -c "$script"
}
# A new runner, with the variables of that line of the workflow's matrix.
begin_job() { # ENVIRONMENT
    local key
    for key in name release namespace values tests; do
        grep -qF "${key^^}: \${{ matrix.$key }}" "$workflow" || fail "the job lacks the variable ${key^^}"
        export "${key^^}=$(sed -n "/- {name: $1,/ s/.*[{ ]$key: \"*\([^,}\"]*\).*/\1/p" "$workflow")"
    done
    CHART=$(sed -n 's/^  CHART: //p' "$workflow") RUNNER_TEMP=$(mktemp -d -p "$work")
    export CHART RUNNER_TEMP GITHUB_STEP_SUMMARY=$RUNNER_TEMP/summary.md GITHUB_REPOSITORY=me/shop NUMBER=7
    step 0 Render
}
post() {
    step 0 Compare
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
    begin_job staging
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
    exits 1 grep -E '\b(vars|secrets)\.' "$root"/docs/ci/github-*.yml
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
