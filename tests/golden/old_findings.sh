#!/usr/bin/env bash
# shellcheck disable=SC2016 # the backticks are Markdown
# "Start with old findings" of docs/ci/README.md makes the workflows pass with an old error and an old warning, but not with new ones.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/workflow.sh
. "$root/tests/support/workflow.sh"
# shellcheck source=tests/support/cart.sh
. "$root/tests/support/cart.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=${coalmine%/*}:$tools:$root/tests/support:$PATH GIT_CONFIG_GLOBAL=/dev/null KUBECONFIG=/dev/null

block() { # NUMBER: print that code block of the section
    sed -n '/^## Start with old findings/,/^## Helm/p' "$root/docs/ci/README.md" | awk -v n="$1" '/^```/ { fences++; next } fences == 2 * n - 1'
}
old_repository() {
    mkdir deploy
    cart "$wrong_autoscaler; $closed_port" >deploy/cart.yaml
    push
}
use_baseline() { # WORKFLOW
    workflow=$work/workflow.yml
    sed 's/coalmine check /&--baseline .coalmine-baseline.json /' "$root/docs/ci/github-$1.yml" >"$workflow"
}
add_new_error() { cart "1s/^/---\n/; $wrong_autoscaler; s/cart/search/g" >deploy/search.yaml; }

test_plain_files_pass_until_a_finding_is_new() {
    old_repository
    workflow=$root/docs/ci/github-workflow.yml
    step 1 'Check Canaries'
    step 3 'Test Canaries'
    block 1 >.coalmine.yaml
    eval "$(block 2)"
    use_baseline workflow
    push
    step 0 'Find changes'
    grep changed=true "$GITHUB_OUTPUT"
    step 0 'Check Canaries'
    step 0 'Test Canaries'
    add_new_error
    step 1 'Check Canaries'
    says deploy/search.yaml
}

test_rendered_files_pass_until_a_finding_is_new() {
    export NAME=production RENDER='cat deploy/*' NAMESPACE=shop TESTS=tests
    old_repository
    block 1 >.coalmine.yaml
    $RENDER | coalmine check --output json -n shop - >.coalmine-baseline.json
    use_baseline chart
    push
    for name in Render Check Test Compare Describe Comment; do step 0 $name; done
    equals "$(jq length "$GH_STORE")" 0
    add_new_error
    push
    step 0 Render
    step 1 Check
    says CM702
}

test_the_commands_of_the_action_pass_until_a_finding_is_new() {
    old_repository
    block 3 >.coalmine.yaml
    exits 0 coalmine check --output github --fail-on warning -- deploy/
    exits 0 coalmine test --require-expect -- deploy/
    add_new_error
    exits 1 coalmine check --output github --fail-on warning -- deploy/
}

run_cases
