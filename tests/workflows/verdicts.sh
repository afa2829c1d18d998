#!/usr/bin/env bash
# Each recipe for pull requests fails on a ✗ of `diff`. A label accepts that, but no failure of `check` or `test`.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/workflow.sh
. "$root/tests/support/workflow.sh"
# shellcheck source=tests/support/cart.sh
. "$root/tests/support/cart.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=${coalmine%/*}:$tools:$root/tests/support:$PATH GIT_CONFIG_GLOBAL=/dev/null KUBECONFIG=/dev/null
command -v kubectl >/dev/null || skip 'no kubectl'
export NAME=production RENDER='cat deploy/*' NAMESPACE=shop TESTS=tests
unset GITHUB_SHA CI_MERGE_REQUEST_TARGET_BRANCH_SHA
label=weaker-canary-accepted looser='s/min: 99/min: 90/'
has_label="\${{ contains(github.event.pull_request.labels.*.name, '$label') }}"

# The Action installs this build from a release in a folder.
mkdir -p "$work/release/v0" "$work/coalmine/bin"
ln -s "$coalmine" "$work/coalmine/bin/"
tar -czf "$work/release/v0/coalmine_0_linux_$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/').tar.gz" -C "$work" coalmine
(cd "$work/release/v0" && sha256sum -- *.tar.gz >SHA256SUMS)

as_json() { kubectl patch --local -f - --type merge --patch-file "$1" -o json <<<'{"apiVersion": "v1", "kind": "File"}'; }
default_test=$(as_json "$root/action.yml" | jq -r .inputs.test.default)
accepted() { [[ ,${labels-}, == *,$label,* ]] && echo true || echo false; }

# Run the steps until one fails. The comments have their own tests.
github() { # WORKFLOW
    local script variable
    as_json "$root/docs/ci/github-$1.yml" | jq -j '.jobs[].steps[] | select(.run and (.name | test("^(Install|Comment)") | not))
        | (.env.ACCEPTED // "", .run) + "\u0000"' >"$work/steps"
    while read -rd '' -u 4 variable && read -rd '' -u 4 script; do
        ACCEPTED=$([ "$variable" != "$has_label" ] || accepted) bash --noprofile --norc -e -c "$script" || return
    done 4<"$work/steps"
}
action() { # [VARIABLE=VALUE]...
    env GITHUB_ACTION_PATH="$root" GITHUB_PATH=/dev/null GITHUB_EVENT_NAME=pull_request ACTION_REPOSITORY= ACCEPTED="$(accepted)" \
        INPUT_ADDRESS="file://$work/release" INPUT_VERSION=0 INPUT_CHECK=deploy/ INPUT_TEST="$default_test" INPUT_FAIL_ON=warning "$@" \
        "$root/scripts/package/action"
}
gitlab() {
    CI_MERGE_REQUEST_DIFF_BASE_SHA=$(git rev-parse HEAD^1) CI_MERGE_REQUEST_LABELS=${labels-} TMPDIR=$RUNNER_TEMP \
        sh -ec "$(as_json "$root/docs/ci/gitlab-ci.yml" | jq -r '.canaries.script[]')"
}
each_exits() { # CODE [RECIPE]...
    local code=$1 recipe
    shift
    [ $# -gt 0 ] || set -- action gitlab 'github '{chart,comment,services,workflow}
    for recipe; do
        git clean -qffdx
        rm -rf "$RUNNER_TEMP" && mkdir "$RUNNER_TEMP"
        # shellcheck disable=SC2086 # a function and its argument
        exits "$code" $recipe
        [ -z "${words-}" ] || says "$words"
    done
}
pull_request() { # SED-SCRIPT [SED-SCRIPT OF THE BASE]
    # shellcheck disable=SC2016 # the script's own argument
    printf '#!/bin/sh\ncat "$2/canary.yaml"\n' >helm.sh
    chmod +x helm.sh
    mkdir -p deploy prod/shop/cart
    cart "${2-}" | tee deploy/cart.yaml >prod/shop/cart/canary.yaml
    push
    cart "$1" | tee deploy/cart.yaml >prod/shop/cart/canary.yaml
    push
}

test_a_label_starts_each_workflow_again() {
    local name
    for name in action chart comment services workflow; do
        grep -F 'types: [opened, synchronize, reopened, labeled, unlabeled]' "$root/docs/ci/github-$name.yml"
    done
    equals "$(as_json "$root/action.yml" | jq -r '.runs.steps[0].env.ACCEPTED')" "$has_label"
}

test_a_looser_bound_fails_until_it_has_the_label() {
    pull_request "$looser"
    labels=not-$label words="add the label $label" each_exits 1
    labels=urgent,$label each_exits 0
}

test_a_question_mark_passes() {
    pull_request 's/min: 99/min: 99.9/'
    each_exits 0
}

test_the_label_excuses_neither_check_nor_test() {
    local edit
    for edit in "$closed_port" 's/min: 99/min: 40/'; do
        pull_request "$edit"
        labels=$label each_exits 1 action gitlab 'github '{chart,services,workflow}
    done
}

test_the_repair_of_an_invalid_canary_passes() {
    pull_request '' 's/threshold: 2/threshold: many/'
    each_exits 0
}

test_the_action_says_why_it_skips_diff() {
    pull_request "$looser"
    exits 0 action GITHUB_EVENT_NAME=push
    says 'diff is skipped, because this run is not for a pull request'
    exits 0 action GITHUB_SHA="$(git rev-parse HEAD^1)"
    says 'not the merge'
    cp -R deploy rendered
    exits 0 action INPUT_CHECK=rendered/
    says 'cannot compare rendered/'
    git clone -q --depth 1 "file://$PWD" shallow
    cd shallow
    exits 0 action
    says 'fetch-depth: 2'
    mv .git ../shallow.git
    exits 0 action GIT_CEILING_DIRECTORIES="${PWD%/*}"
    says 'the workspace is no Git repository'
}

test_the_action_says_that_it_compares_no_rollouts() {
    pull_request 's/app:1/app:2/'
    exits 0 action INPUT_ARGO=true
    says 'diff compares no Argo Rollouts'
}

test_the_action_compares_a_deep_glob_and_a_linked_folder() {
    local path
    ln -s deploy link
    pull_request "$looser"
    for path in 'deploy/**/*.yaml' 'prod/*/cart/*.yaml' link/ ./deploy; do
        exits 1 action INPUT_CHECK="$path" INPUT_TEST=
        says "add the label $label"
    done
}

# Without credentials, a partial clone cannot fetch the files that it lacks.
test_the_action_needs_only_the_files_of_a_sparse_checkout() {
    pull_request "$looser"
    echo notes >prod/notes.txt
    push
    cart 's/cart/till/' >deploy/till.yaml
    push
    git config uploadpack.allowFilter true
    git clone -q --depth 4 --filter=blob:none --sparse "file://$PWD" sparse
    cd sparse
    git sparse-checkout set deploy
    git remote set-url origin "$work/missing"
    exits 0 action
    says 'is new'
    git checkout -q HEAD~2
    exits 0 action
    says 'diff is skipped, because Git cannot read the files of the base branch'
}

test_the_action_compares_all_paths_together() {
    mkdir apps 'my canaries'
    { cart && echo --- && cart s/cart/till/ | sed '1,/^---/d'; } >apps/all.yaml
    cart 's/cart/till/; /^---/,$d' >apps/till.yaml
    cart 's/cart/shelf/' >'my canaries/shelf.yaml'
    push
    mv apps/till.yaml 'my canaries'
    push
    exits 0 action INPUT_CHECK=$'apps\nmy canaries/*.yaml' INPUT_TEST=
    says unchanged
    rm 'my canaries/till.yaml'
    push
    exits 1 action INPUT_CHECK=$'apps\nmy canaries/*.yaml' INPUT_TEST= INPUT_FAIL_ON=error
    says 'no longer protects its workload'
}

test_the_saved_series_show_lost_healthy_releases() {
    mkdir -p tests prod/shop/cart
    tee tests/series.yaml >prod/shop/cart/series.yaml <<'END'
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: cart, namespace: shop}
spec: {requests: 8, errors: 0.4%, series: []}
END
    pull_request 's/min: 99/min: 99.5/' 's/min: 99/min: 98/'
    words='healthy releases are rolled back' each_exits 1 gitlab 'github '{chart,comment,services,workflow}
    exits 1 action INPUT_TEST=$'deploy/\ntests/*series.yaml'
    says 'healthy releases are rolled back'
}

test_a_broken_scenario_fails_in_spite_of_the_label() {
    mkdir -p tests prod/shop/cart/tests
    printf 'canary: "-"\nmetrics: {request-success-rate: [97, 97, 100]}\nexpect: {phase: Failed}\n' |
        tee tests/dip.yaml >prod/shop/cart/tests/dip.yaml
    pull_request 's/app:1/app:2/'
    each_exits 0
    pull_request 's/threshold: 2/threshold: 3/'
    labels=$label each_exits 1 action gitlab 'github '{chart,services,workflow}
}

test_other_tools_may_keep_their_files_in_tests() {
    mkdir -p tests/e2e
    touch tests/test_cart.py
    echo 'expect: {status: 200}' >tests/login.yaml
    printf 'apiVersion: flagger.app/v1beta1\nkind: Canary\nmetadata: {name: cart}\nstatus: {phase: Succeeded}\n' >tests/e2e/assert.yaml
    pull_request 's/app:1/app:2/'
    echo 'exclude: [tests/e2e]' >.coalmine.yaml
    push
    each_exits 0
}

test_a_new_exclude_that_hides_a_canary_needs_the_label() {
    pull_request 's/app:1/app:2/'
    echo 'exclude: [deploy/cart.yaml]' >.coalmine.yaml
    cart s/cart/till/ >deploy/till.yaml
    push
    words='hides a Canary' each_exits 1 action gitlab 'github '{comment,workflow}
    exits 1 action INPUT_CHECK='deploy/*.yaml'
    says 'hides a Canary'
    labels=$label each_exits 0 action gitlab 'github '{comment,workflow}
    sed -i s/app:1/app:3/ deploy/till.yaml
    push
    each_exits 0 action gitlab 'github '{comment,workflow}
}

run_cases
