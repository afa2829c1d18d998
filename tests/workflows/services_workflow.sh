#!/usr/bin/env bash
# shellcheck disable=SC2016 # the backticks are Markdown
# The steps of docs/ci/github-services.yml, as GitHub runs them in the merge of a pull request, on the folders of docs/guides/many-services.md.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/page.sh
. "$root/tests/support/page.sh"
# shellcheck source=tests/support/workflow.sh
. "$root/tests/support/workflow.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=${coalmine%/*}:$tools:$root/tests/support:$PATH GIT_CONFIG_GLOBAL=/dev/null KUBECONFIG=/dev/null HELM_CACHE_HOME=$work/helm HELM_CONFIG_HOME=$work/helm
command -v helm >/dev/null || skip 'no helm'
workflow=$root/docs/ci/github-services.yml guide=$root/docs/guides/many-services.md comment=$work/comment.md

add_service() { # FOLDER
    mkdir -p "$1"
    echo 'replicaCount: 4' >"$1/values.yaml"
    ./helm.sh template "$1" | coalmine init -n shop - >canary.new 2>/dev/null
    mv canary.new "$1/canary.yaml"
    sed -i '/^  annotations:/a\    coalmine.dev/series: http_requests_total duration=http_request_duration_seconds
        /^    metrics:/c\    metrics: [{name: request-success-rate, thresholdRange: {min: 99}}, {name: request-duration, thresholdRange: {max: 500}}]' "$1/canary.yaml"
    cat >"$1/series.yaml" <<END
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: ${1##*/}, namespace: shop}
spec:
  requests: 50
  errors: 0.01%
  latency: {p50: 80ms, p99: 240ms}
  series:
    - {name: http_requests_total, labels: {namespace: [shop], pod: [], status: []}}
    - {name: http_request_duration_seconds_bucket, labels: {namespace: [shop], pod: [], le: []}}
END
}
commit() { git add -A && git -c user.name=test -c user.email=test@example.com commit -qm change; }
# Two clusters have a service of the same name and namespace. The chart has a dependency that is not committed.
repository() {
    local service
    export GH_STORE=$PWD/comments.json GITHUB_REPOSITORY=me/shop NUMBER=7
    echo '[]' >"$GH_STORE"
    git init -q shop
    cd shop
    ln -s "$root/docs" docs
    eval "$(page_commands "$guide" 'Prepare the chart')"
    for service in prod/shop/{web,cart} staging/shop/web; do add_service "$service"; done
    mkdir common
    echo '{apiVersion: v2, name: common, version: 1.0.0, type: library}' >common/Chart.yaml
    echo 'dependencies: [{name: common, version: 1.0.0, repository: "file://../common"}]' >>chart/Chart.yaml
    commit
}
new_runner() {
    commit
    rm -rf "$work/runner" && mkdir "$work/runner" # a runner that is kept empties this folder, and leaves .git as it is
    export RUNNER_TEMP=$work/runner GITHUB_STEP_SUMMARY=$work/runner/summary.md GITHUB_OUTPUT=$work/runner/output
    step 0 'Find the changed services'
    changed=$(paste -sd' ' "$out")
}
run_workflow() { # CODE
    new_runner
    [ ! -s "$GITHUB_OUTPUT" ] || step 0 'Check, test and compare'
    cat "$out" "$err"
    step 0 Describe
    step 0 Comment
    step "$1" 'Fail if a service has failed'
    jq -r '.[].body' "$GH_STORE" >"$comment"
    git clean -qfd
}

test_a_shared_file_affects_every_service_that_has_a_canary() {
    local file
    repository
    mkdir prod/shop/plain
    touch prod/shop/plain/values.yaml
    for file in helm.sh chart/values.yaml; do
        echo '# edited' >>$file
        new_runner
        equals "$changed" 'prod/shop/cart prod/shop/web staging/shop/web'
    done
    touch README.md
    run_workflow 0
    equals "$changed$(cat "$comment")" ''
    [ ! -s "$GITHUB_OUTPUT" ]
}
test_switching_a_canary_on_or_off_is_a_change() {
    repository
    echo 'canary: {enabled: true, handedOver: false}' >>prod/shop/web/values.yaml
    run_workflow 0
    row_has "$comment" prod/shop/web 'is new'
    sed -i 's/enabled: true/enabled: false/' prod/shop/web/values.yaml
    run_workflow 0
    row_has "$comment" prod/shop/web 'is removed | ✗'
}
test_a_side_whose_canary_is_on_is_rendered_once() {
    repository
    sed -i "/^exec helm/i echo \"\$folder\" >>'$work/renders'" helm.sh
    echo 'canary: {enabled: true, handedOver: false}' >>prod/shop/web/values.yaml
    commit
    sed -i 's/min: 99}/min: 90}/' prod/shop/{web,cart}/canary.yaml
    run_workflow 0
    equals "$(grep -c prod/shop/web "$work/renders")" 2
    equals "$(grep -c prod/shop/cart "$work/renders")" 4 # its Canary is off
    row_has "$comment" prod/shop/web ✗
    row_has "$comment" prod/shop/cart ✗
}
test_the_fold_has_what_a_change_of_pace_costs() {
    repository
    sed -i 's/threshold: 3/threshold: 4/' prod/shop/web/canary.yaml
    run_workflow 0
    row_has "$comment" prod/shop/web 'threshold: 3 → 4'
    sed -n '/^<details>/,$p' "$comment" | grep '^| Duration of a healthy release '
}
test_a_scenario_for_another_canary_does_not_hide_later_services() {
    repository
    mkdir prod/shop/cart/tests
    echo '{canary: {from: "-", name: web}, expect: {phase: Succeeded}}' >prod/shop/cart/tests/good.yaml
    sed -i 's/min: 99/min: 90/' prod/shop/web/canary.yaml
    run_workflow 1
    row_has "$comment" prod/shop/cart '`test` fails'
    row_has "$comment" prod/shop/web 'min: 99 → 90'
}
test_a_failed_installation_leaves_no_earlier_verdict() {
    repository
    sed -i 's/min: 99/min: 90/' prod/shop/web/canary.yaml
    new_runner
    step 0 Describe
    row_has "$GITHUB_STEP_SUMMARY" prod/shop/web 'No verdict'
}
test_one_comment_has_a_row_for_each_edited_canary_and_the_next_push_updates_it() {
    repository
    sed -i 's/min: 99/min: 90/' prod/shop/web/canary.yaml
    cp -R prod/shop/cart staging/shop/cart
    rm staging/shop/cart/series.yaml staging/shop/web/{canary,values}.yaml
    echo 'image: {tag: "2"}' >>prod/shop/cart/values.yaml
    run_workflow 0
    equals "$(services_in "$comment")" 'prod/shop/web staging/shop/cart staging/shop/web'
    row_has "$comment" prod/shop/web "$(grep '^| `prod/shop/web`' "$guide" || echo 'the row of the guide')"
    row_has "$comment" staging/shop/web 'is removed | ?' # with its Deployment
    row_has "$comment" staging/shop/cart '50% errors'
    exits 1 grep 'Not compared' "$comment" # the series that the removed service has left

    echo 'image: {tag: "2"}' >>prod/shop/web/values.yaml
    run_workflow 0
    equals "$changed" prod/shop/web
    equals "$(sed 1d "$comment")" 'The release policies are unchanged.'
}
test_a_renamed_folder_is_a_removed_service_and_a_new_one_that_needs_the_new_name() {
    repository
    git mv prod/shop/cart prod/shop/basket
    run_workflow 1
    row_has "$comment" prod/shop/cart 'is removed'
    row_has "$comment" prod/shop/basket '`check` fails'
}
test_a_scenario_stands_in_for_a_canary_with_only_a_smoke_test() {
    local service=prod/shop/cart
    repository
    ./helm.sh template $service --dependency-update | coalmine init -n shop --load-tester http://tester.test - >canary.new
    mv canary.new $service/canary.yaml
    rm -r $service/series.yaml chart/{charts,Chart.lock}
    run_workflow 1
    row_has "$comment" $service '`test` fails'
    mkdir $service/tests
    echo '{canary: {from: "-", name: cart}, hooks: {smoke-test: 500}, expect: {phase: Failed}}' >$service/tests/smoke.yaml
    run_workflow 0
    equals "$changed" $service
}
test_the_saved_series_fail_a_misspelt_series_and_a_bound_that_no_release_meets() {
    repository
    sed -i 's/max: 500/max: 100/' prod/shop/web/canary.yaml
    sed -i 's/http_requests_total/http_request_total/' prod/shop/cart/canary.yaml
    run_workflow 1
    row_has "$comment" prod/shop/web '`test` fails'
    row_has "$comment" prod/shop/web Worse
    row_has "$comment" prod/shop/cart '`test` fails'
    row_has "$comment" prod/shop/cart http_request_total
}
test_a_broken_service_does_not_hide_the_others_and_its_repair_passes() {
    repository
    echo '{{ broken' >>prod/shop/cart/canary.yaml
    sed -i 's/threshold:/treshold:/' prod/shop/web/canary.yaml
    sed -i '/^  annotations:/a\    example.com/days: Mon|Tue' staging/shop/web/canary.yaml
    run_workflow 1
    row_has "$comment" prod/shop/cart '`helm` fails'
    row_has "$comment" prod/shop/web '`check` fails'
    row_has "$comment" staging/shop/web 'Mon\|Tue'

    git checkout HEAD^ -- prod
    run_workflow 0
    row_has "$comment" prod/shop/web 'is new'
    row_has "$comment" prod/shop/web '| ? The base branch has an error'
    row_has "$comment" prod/shop/cart '| ? The base branch cannot be rendered'
}
run_cases
