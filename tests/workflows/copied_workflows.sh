#!/usr/bin/env bash
# shellcheck disable=SC2016 # the backticks are Markdown
# Teams keep their copies of the workflows, so those of 0.16.1 must understand today's output. tests/sources/many_services.sh runs the weekly one.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/workflow.sh
. "$root/tests/support/workflow.sh"
# shellcheck source=tests/support/cart.sh
. "$root/tests/support/cart.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=${coalmine%/*}:$tools:$root/tests/support:$PATH GIT_CONFIG_GLOBAL=/dev/null KUBECONFIG=/dev/null
export NAME=production RENDER='cat deploy/*' NAMESPACE=shop TESTS=tests
tar -xmzf "$root/tests/golden/stored/workflows-0.16.1.tar.gz" -C "$work"

pull_request() { # WORKFLOW SED-SCRIPT
    workflow=$work/github-$1.yml
    mkdir deploy
    cart >deploy/cart.yaml
    push
    cart "$2" >deploy/cart.yaml
    push
}
post() {
    step 0 Describe
    step 0 Comment
    exits 0 jq -r '.[].body' "$GH_STORE"
}

test_the_comment_names_a_new_error_although_no_canary_was_edited() {
    pull_request comment "$wrong_autoscaler"
    step 0 'Find changes'
    step 0 Compare
    post
    says '✗ **New error CM702:**'
}

test_an_image_bump_gets_no_comment() {
    pull_request comment s/app:1/app:2/
    step 0 'Find changes'
    step 0 Compare
    post
    equals "$(cat "$out")" ''
}

test_the_comment_on_a_chart_names_a_new_warning() {
    pull_request chart "$closed_port"
    step 0 Render
    step 1 Check
    step 0 Test
    step 0 Compare
    post
    says '? **New warning CM714:**'
}

test_the_check_annotates_a_new_warning() {
    pull_request workflow "$closed_port"
    step 1 'Check Canaries'
    says '::warning file=deploy/cart.yaml'
    step 0 'Test Canaries'
}

test_the_table_of_services_has_the_edits_the_marks_and_the_folds() {
    workflow=$work/github-services.yml
    printf '#!/bin/sh\ncat "$2/canary.yaml"\n' >helm.sh
    chmod +x helm.sh
    mkdir -p prod/shop/{address,scaler,slower,smoke}
    cart | tee prod/shop/{address,scaler,slower,smoke}/canary.yaml
    push
    cart s/tester.test/other.test/ >prod/shop/address/canary.yaml
    cart "$wrong_autoscaler" >prod/shop/scaler/canary.yaml
    cart 's/threshold: 2/threshold: 3/' >prod/shop/slower/canary.yaml
    cart "$disarmed_test" >prod/shop/smoke/canary.yaml
    push
    step 0 'Find the changed services'
    step 0 'Check, test and compare'
    post
    equals "$(services_in "$out")" 'prod/shop/scaler prod/shop/slower prod/shop/smoke prod/shop/address'
    row_has "$out" prod/shop/scaler 'new findings. | ✗ **New error CM702:**'
    row_has "$out" prod/shop/slower '| `threshold: 2 → 3` | ✗ **Worse:**'
    row_has "$out" prod/shop/smoke '| `cmd` changed in `smoke` | ? **New warning CM505:**'
    sed -n '\|<summary>prod/shop/slower|,\|</details>|p' "$out" | grep -F '| First traffic to rollback | 3m | **4m** |'
}

run_cases
