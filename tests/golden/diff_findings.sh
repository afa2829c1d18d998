#!/usr/bin/env bash
# shellcheck disable=SC2016 # the backticks are Markdown
# `diff` names the findings of `check` that an edit adds, is fair to repairs, and says what it could not compare.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/cart.sh
. "$root/tests/support/cart.sh"

edit() { # SED-SCRIPT-BEFORE SED-SCRIPT-AFTER [NAME]
    local name=${3-cart}
    mkdir -p before/deploy deploy
    cart "$1" | sed "s/cart/$name/g" >"before/deploy/$name.yaml"
    cart "$2" | sed "s/cart/$name/g" >"deploy/$name.yaml"
    echo '{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: cart, namespace: shop}, spec: {requests: 50, errors: 0.05%, series: []}}' >series.yaml
}
compare() { exits "$1" "$coalmine" diff --exit-code --runs 100 before/deploy deploy "${@:2}"; }
marks_are() { equals "$(sed '1d; /^<details>/,$d' "$out" | grep -o '^✗\|^✓\|^?' | paste -sd' ')" "$1"; }
second_test='/name: smoke/{p; s/smoke/pages/}'
misspelt='s/success-rate/succes-rate/'

test_an_error_beside_an_unedited_canary_is_worse() {
    edit '' "$wrong_autoscaler"
    compare 1
    marks_are ✗
    says '✗ **New error CM702:**'
    compare 1 -o json
    jq -e '.newFindings | map([.id, .severity, .count, .file]) == [["CM702", "error", 1, "deploy/cart.yaml"]]' "$out"
    exits 0 "$coalmine" diff before/deploy deploy
    rm before/deploy/cart.yaml
    compare 1
    says CM702
}

no_latency_passes='/name: request-success-rate/{p; s/success-rate/duration/; s/min: 99/max: 0.5/}' # error CM307
latency='/name: request-success-rate/{p; s/success-rate/duration/; s/min: [0-9]*/max: 500/}'

test_repairing_a_metric_that_never_passes_is_not_worse() {
    local broken
    for broken in "$no_latency_passes" "${latency/max:/min: 600, max:}"; do
        edit "$broken" "$latency"
        compare 0 series.yaml
        marks_are '?' # the series lack the latency
        says '`check` no longer reports CM30'
        compare 0 -o json
        jq -e '.verdicts.worse == 0 and .losses == [] and (.goneFindings | any(. == "CM305" or . == "CM307"))' "$out"
    done
    edit 's/min: 99/min: 990/' ''
    compare 0 series.yaml
    marks_are ✓
    edit "$no_latency_passes" "s/ interval: 1m$/ interval: 50s/; $latency"
    compare 0
    does_not_say ✗
    local bake='3s|}|, annotations: {coalmine.dev/watch: 5m}}|'
    edit "$bake; $no_latency_passes" "$bake; $latency"
    compare 0
    does_not_say ✗
    edit "$bake; $no_latency_passes" "$latency"
    compare 1
}

test_a_repair_hides_no_harmful_edit() {
    local harm
    for harm in 's/threshold: 2/threshold: 9/' 's/\[20, 40, 50/[60, 80/' 's/min: 99/min: 50/' '/name: smoke/d; /webhooks:/d'; do
        edit "$no_latency_passes" "$harm; $latency"
        compare 1 series.yaml
        says '✗ **Worse:**'
        says '`check` no longer reports CM307.'
    done
    edit "$no_latency_passes" "s/\[20, 40, 50/[20/; $latency"
    for profile in default flagger-1.44; do
        compare 1 --profile $profile --rps 200 # so one step is enough for constant errors
        says 'fail at weight 30 and above is no longer stopped'
    done
    edit "$no_latency_passes" "$no_latency_passes; s/threshold: 2/threshold: 9/"
    compare 1 series.yaml
    does_not_say 'no longer reports'
}

test_a_repair_counts_although_another_canary_gets_the_same_mistake() {
    edit "$no_latency_passes" "$latency"
    edit "$latency" "$no_latency_passes" search
    compare 1 -o json
    jq -e '.canaries | map([.canary, .diff.goneFindings, .diff.losses != []]) == [["shop/cart", ["CM307"], false], ["shop/search", [], true]]' "$out"
}

test_a_finding_that_goes_with_its_test_is_named_but_earns_nothing() {
    edit "$disarmed_test" '/name: smoke/d; /webhooks:/d'
    compare 1
    marks_are ✗
    says '`check` no longer reports CM505.'
    edit "$closed_port" '' # the workflows take a single line for no news
    compare 0
    equals "$(wc -l <"$out")" 1
}

test_a_load_test_may_move_to_rollout() {
    local load='/name: smoke/{p; s/smoke/load/; s/type: bash/type: cmd/; s/curl -f/hey -z 10m -q 10/; s/pre-rollout/TYPE/}'
    edit "${load/TYPE/pre-rollout}" "${load/TYPE/rollout}"
    compare 0
    does_not_say ✗
    edit '' 's/type: pre-rollout/type: rollout/' # a test that can fail must stay before the traffic
    compare 1
    marks_are ✗
}

test_the_headline_of_a_change_of_pace_names_fewer_caught_releases() {
    edit '' 's/threshold: 2/threshold: 5/'
    exits 1 "$coalmine" diff --exit-code --runs 400 before/deploy deploy --comply counted-requests
    sed -i '/^<details>/,$d' "$out"
    says 'Worse:** at 20 req/s, a version with 5% errors is rolled back after'
    says 'Also, at 1 req/s, a bad release with 5% errors is rolled back in '
    exits 1 "$coalmine" diff --exit-code --runs 400 before/deploy deploy --comply counted-requests -o text
    grep -Eq '^1 req/s, 5% errors, bad +rolled back +[0-9.]+% +[0-9.]+%$' "$out" || fail 'the table lacks the changed rate'
    does_not_say '20 req/s, 0.1% errors'
    says '(the request rate and error rate are assumed)'
}

test_a_worse_edit_also_names_more_caught_releases() {
    edit 's/threshold: 2/threshold: 5/' '/name: smoke/d; /webhooks:/d'
    exits 1 "$coalmine" diff --exit-code --runs 400 before/deploy deploy --comply counted-requests
    marks_are ✗
    says 'Better: at 1 req/s, a bad release with 5% errors is rolled back in '
}

test_a_new_warning_removes_every_tick() {
    edit '' "$second_test"
    compare 0 series.yaml
    marks_are ✓
    edit '' '/name: smoke/{p; s/smoke/pages/; s/canary.shop/canary/}'
    compare 0 series.yaml
    marks_are '?'
    says '? **New warning CM519:**'
    does_not_say '0% of healthy releases'
    edit '' "$second_test"
    edit '' "$closed_port" search
    compare 0 series.yaml
    marks_are '?'
}

test_an_old_finding_may_move_and_change_its_text() {
    edit "$wrong_autoscaler" "$wrong_autoscaler; s/other/another/"
    mv deploy/{cart,moved}.yaml
    compare 0
    equals "$(cat "$out")" '`shop/cart`: the release policy is unchanged.'
}

test_a_rule_has_one_line_that_names_a_new_place() {
    edit "$disarmed_test" "$disarmed_test"
    edit '' "$disarmed_test" search
    edit '' "$disarmed_test" web
    compare 0
    equals "$(grep -c CM505 "$out")" 1
    says '(`Canary shop/search` in `deploy/search.yaml`, line 17; and 1 more).'
    compare 0 --name cart
    does_not_say CM505
    compare 0 --name shop/web
    says '`deploy/web.yaml`, line 17).'
}

test_the_configuration_counts_for_both_sides() {
    edit '' "$disarmed_test"
    edit "$disarmed_test" "$disarmed_test" legacy
    echo '{severity: {CM505: error}, ignore: [{id: CM505, paths: [deploy/legacy.yaml], reason: old}]}' >.coalmine.yaml
    compare 1
    says 'New error CM505'
    echo 'ignore: [{id: CM505, reason: old}]' >.coalmine.yaml
    compare 0
    does_not_say CM505
    echo 'exclude: [deploy/cart.yaml]' >.coalmine.yaml
    for end in '' / '/*.yaml'; do
        exits 0 "$coalmine" diff "./before/deploy$end" "deploy$end"
        equals "$(cat "$out")" '`shop/legacy`: the release policy is unchanged.'
    done
}

test_a_folder_keeps_its_exclusions_beside_a_single_file() {
    edit '' ''
    edit '' '' legacy
    echo 'exclude: [deploy/legacy.yaml]' >.coalmine.yaml
    cart '' >render.yaml
    for after in render.yaml -; do
        exits 0 "$coalmine" diff deploy "$after" <render.yaml
        equals "$(cat "$out")" '`shop/cart`: the release policy is unchanged.'
    done
}

test_no_credential_in_a_url_reaches_the_comment() {
    for change in 's|http://tester.test/|tester.test/hook/T0KEN|' \
        's|^  provider:|  metricsServer: "prometheus.test/T0KEN"\n&|' \
        's|http://cart-canary.shop/items|http://me:T0KEN@cart-canary/items?key=T0KEN|' \
        '3s|}|, annotations: {link: "https://me:T0KEN@ci.test"}}|' \
        '$a--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, address: chat.test/T0KEN}}'; do
        edit '' "$change"
        for form in json text markdown; do
            exits 0 "$coalmine" diff --runs 20 -o $form before/deploy deploy
            equals "$(grep T0KEN "$out")" ''
        done
    done
    says '**New error CM802:** alert address is not a URL'
}

test_a_repaired_metric_is_worse_only_if_a_check_goes_too() {
    edit "$misspelt" ''
    compare 0 series.yaml
    does_not_say ✗
    edit "$misspelt" '/webhooks:/d; /name: smoke/d'
    compare 1 series.yaml
    marks_are ✗
}

test_an_autoscaler_needs_a_mark_only_for_its_replicas() {
    edit '/autoscalerRef/s/v2/v2beta2/' ''
    compare 0
    marks_are ''
    edit '' '/autoscalerRef/s/}/, primaryScalerReplicas: {minReplicas: 1, maxReplicas: 1}}/'
    compare 0
    marks_are '?'
}

test_saving_series_is_advised_once_and_only_if_it_can_help() {
    edit '' 's/tester.test/other.test/'
    compare 0
    marks_are '?'
    does_not_say save-series
    edit '' "$second_test"
    edit '' "$second_test" search
    cart s/cart/web/g >deploy/web.yaml
    compare 0
    equals "$(grep -c save-series "$out")" 1
}

test_a_missed_fault_comes_before_a_higher_cost() {
    edit 's/threshold: 2/threshold: 5/; s/20, 40/10, 20, 30, 40/' 's/threshold: 2/threshold: 5/; s/20, 40/25/'
    compare 1 --rps 50
    grep -m 1 '^✗' "$out" | grep 'is no longer stopped'
}

test_a_version_that_is_mostly_promoted_has_no_time_to_rollback() {
    edit '' 's/threshold: 2/threshold: 15/'
    compare 1 --rps 2 --comply counted-requests # an independent Monte Carlo stops 84% before, and 29% after
    grep -E '^\| First traffic to rollback \| [0-9]+m \| \*\*mostly promoted\*\* \|$' "$out"
    says '| Rolled back with 5% errors |'
    does_not_say '| Failed requests'
}

test_an_export_is_replayed_with_a_note_on_what_it_cannot_show() {
    mkdir tests
    { echo time,rate; printf '2026-03-02T10:%s:00Z,99.5\n' {10..40}; } >tests/day.csv
    echo '{canary: {from: ../deploy, name: cart}, metrics: {request-success-rate: {csv: day.csv}}, expect: {phase: Succeeded}}' >tests/day.yaml
    edit '' 's/1m, thresholdRange: {min: 99}/2m, thresholdRange: {min: 99.9}/'
    compare 1 tests
    says 'ends differently: Succeeded → **Failed**'
    sed '/^<details>/q' "$out" | grep '^Not fully compared: `tests/day.yaml`, because .*window'
    edit '' '/  metrics:/a\      - {name: request-duration, thresholdRange: {max: 500}}'
    compare 0 tests -o json
    jq -e '.corpus.releases[0].doubt | contains("request-duration has no values")' "$out"
    edit '' "$second_test"
    compare 0 tests
    does_not_say 'Not fully compared'
}

test_the_note_on_a_scenario_without_an_export_is_folded() {
    echo '{canary: {from: deploy, name: cart}, metrics: {request-success-rate: bad}, expect: {phase: Failed}}' >bad.yaml
    edit '' 's/min: 99/&.5/'
    compare 0 bad.yaml
    equals "$(grep -o '^<details>\|^Not fully compared' "$out" | paste -sd' ')" '<details> Not fully compared'
}

test_failed_checks_count_as_the_threshold_does() {
    edit '' 's/threshold: 2/threshold: 3/'
    echo '{canary: {from: deploy, name: cart}, hooks: {smoke: 500}, expect: {phase: Failed}}' >smoke.yaml
    compare 1 smoke.yaml -o text
    says 'failed checks 2 → 3;'
}

test_a_name_that_neither_side_has_gets_one_line() {
    edit '' "$wrong_autoscaler"
    compare 0 --name crat
    equals "$(cat "$out")" '`crat`: neither side has a Canary of this name, so nothing was compared.'
    compare 0 --name crat -o json
    grep 'neither side' "$err"
}

test_a_removal_is_worse_only_if_one_more_workload_is_unprotected() {
    mkdir -p before/deploy deploy
    cart | tee before/deploy/cart.yaml >deploy/cart.yaml
    cart 's/cart/till/; s/shop/dev/; 1,/^---/d' | tee before/deploy/dev.yaml >deploy/dev.yaml
    cart s/cart/till/ >before/deploy/till.yaml
    compare 0
    does_not_say ✗
    cart 's/cart/till/; 1,/^---/d' >deploy/till.yaml
    compare 1
    says 'no longer protects its workload'
}

test_a_new_canary_that_fails_its_test_is_worse_but_a_blind_one_is_better_than_none() {
    mkdir -p before/deploy deploy
    cart | tee before/deploy/cart.yaml >deploy/cart.yaml
    cart 's/cart/till/; s/min: 99/min: 40/' >deploy/till.yaml
    compare 1
    says '✗ **Test:**'
    cart 's/cart/till/; s/request-success-rate/request-duration/; s/min: 99/max: 500/; /webhooks:/,+1d' >deploy/till.yaml
    compare 0
    says '? **Test:**'
}

run_cases
