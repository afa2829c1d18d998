#!/usr/bin/env bash
# shellcheck disable=SC2016 # the backticks are Markdown
# The comment of `diff` begins with what was edited, then gives the consequence, and folds the rest.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

write_old() {
    cat >old.yaml <<'END'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop, annotations: {coalmine.dev/rollback: at-once}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [20, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}}
      - {name: queue, templateRef: {name: queue}, thresholdRange: {max: 10}}
    webhooks:
      - {name: notify, type: post-rollout, url: 'http://hooks.test/?token=secret1', metadata: {key: secret1}}
---
{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: queue, namespace: shop},
  spec: {provider: {type: prometheus, address: 'http://prometheus.test'}, query: 'sum(queue)'}}
END
}
workload='{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop}}'
compare() { # SED-SCRIPT [OPTION]...
    write_old
    sed "$1" old.yaml >new.yaml
    exits 0 "$coalmine" diff old.yaml new.yaml --runs 50 --rps 20 "${@:2}"
}

test_the_first_line_names_each_kind_of_edit() {
    local edit line
    while IFS='|' read -r edit line; do
        compare "$edit"
        equals "$(head -n 1 "$out")" "\`shop/web\`$line"
    done <<'END'
s/min: 99/min: 95/; s/threshold: 3/threshold: 5/|: `threshold: 3 → 5`; `min: 99 → 95` in `request-success-rate`
s/20, 50/10, 20, 50/|: `stepWeights: [20, 50] → [10, 20, 50]`
s/port: 80/&, timeout: 5s/|: `timeout: (unset) → 5s` in `service`
s/coalmine.dev.rollback: at-once//|: `coalmine.dev/rollback: at-once → (unset)`
s/- {name: queue.*/- {name: request-duration, thresholdRange: {max: 500}}/|: `queue` removed from `metrics`; `request-duration` added to `metrics`
s/sum(queue)/max(queue)/|: `query: sum(queue) → max(queue)` in `shop/queue`
/name: request-success-rate/{h;d}; /- {name: queue/G|: `metrics` changed
s/^  provider: istio/&\n  autoscalerRef: {apiVersion: autoscaling\/v2, kind: HorizontalPodAutoscaler, name: web}/|: `autoscalerRef` added
END
}

test_a_long_annotation_shows_its_changed_words() {
    local text edit line words='first second third fourth fifth sixth seventh eighth ninth tenth eleventh twelfth'
    while IFS='|' read -r text edit line; do
        write_old
        sed -i "s|at-once|&, note: '$text'|" old.yaml
        sed "$edit" old.yaml | exits 0 "$coalmine" diff old.yaml - --runs 20 -o text
        equals "$(head -n 1 "$out")" "shop/web: $line"
    done <<END
$words|s/first/1st/; s/tenth/10th/|first tenth → 1st 10th in note
$words|s/third/& third/|third added to note
$words|s/third //|third removed from note
${words// /,}|s/third/3rd/|third → 3rd in note
{"cmd":"$words secret1 "}|/note:/s/secret1/secret2/|note changed
END
}

test_an_address_or_a_header_is_not_quoted() {
    compare s/secret1/secret2/g
    says '`url` changed in `notify`; `key` changed in `notify`'
    does_not_say secret
}

test_only_the_edit_and_its_verdict_stay_unfolded() {
    compare 's/min: 99/min: 90/; /- {name: queue/d'
    equals "$(sed '/^<details>/,$d; /^$/d' "$out" | cut -d' ' -f1 | paste -sd' ')" '`shop/web`: ✗'
    says '✗ **Worse:** a release in which 5% of requests fail is no longer stopped.'
    equals "$(grep -c '5% of requests fail' "$out")" 1
    says '| first traffic to rollback |'
    does_not_say '| users exposed |'
    equals "$(tail -n 1 "$out")" '</details>'
}

test_the_text_begins_with_the_edits_too() {
    compare 's/min: 99/min: 95/' -o text
    equals "$(head -n 1 "$out")" 'shop/web: min: 99 → 95 in request-success-rate'
}

test_an_unedited_policy_gets_one_line_but_all_its_json() {
    compare 's/interval: 1m/& # a comment/' --exit-code
    equals "$(cat "$out" "$err")" '`shop/web`: the release policy is unchanged.'
    compare 's|at-once|&, coalmine.dev/version: v2|' -o text
    equals "$(cat "$out")" 'shop/web: the release policy is unchanged.'
    compare '' -o json
    jq -e '.proof.verdict == "holds" and .verdicts.of == 2' "$out"
}

test_a_removed_canary_is_worse_and_exits_1() {
    compare "1,/^---/d; \$a ---\n$workload"
    exits 1 "$coalmine" diff old.yaml new.yaml --exit-code
    equals "$(cat "$out")" $'`shop/web` is removed\n\n✗ **Worse:** this Canary no longer protects its workload.'
}

test_skipping_the_analysis_is_worse_and_has_no_gain() {
    compare 's/^spec:/&\n  skipAnalysis: true/'
    equals "$(sed '1d; /^<details>/,$d; /^$/d' "$out")" '✗ **Worse:** a release in which every request fails is no longer stopped.'
}

test_a_new_host_raises_no_doubt_above_the_fold() {
    compare 's/port: 80/&, hosts: [web.test]/'
    equals "$(sed '1d; /^<details>/,$d' "$out")" ''
}

test_only_an_assumed_rate_is_called_so() {
    compare 's/min: 99/min: 90/'
    says '| 20 | 5% |'
    exits 0 "$coalmine" diff old.yaml new.yaml --runs 50
    says '| 20 (assumed) | 5% |'
}

test_the_reason_for_not_simulating_stays_text() {
    write_old
    sed 's/{name: queue, templateRef: {name: queue}/{name: "<img src=x> @team", query: sum(queue)/' old.yaml >new.yaml
    sed -i '/- {name: queue/d' old.yaml
    echo '{canary: {from: "-"}, model: {requests: 50, versions: {v2: {errors: 15%}}}}' >errors.yaml
    exits 0 "$coalmine" diff old.yaml new.yaml errors.yaml --runs 20
    grep '^Not simulated:.*&lt;img' "$out" | grep -vE '<img|@team'
}

test_a_later_rollback_for_too_few_requests_is_worse_only_if_the_wait_was_edited() {
    local wait edit judge
    for wait in 1m 3m; do
        judge="threshold gather=100 max-wait=$wait"
        write_old
        sed -i "s|at-once|&, coalmine.dev/judge.request-success-rate: $judge, coalmine.dev/judge.request-duration: $judge|
            s/- {name: queue.*/- {name: request-duration, thresholdRange: {max: 500}}/" old.yaml
        sed 's/min: 99/min: 99.5/' old.yaml | exits 0 "$coalmine" diff --exit-code --runs 50 --rps 100 old.yaml -
        says 'no check is weaker'
        says 'Not covered: a rollback for too few requests'
        for edit in 's/min: 99/min: 98.9/' 's/min: 99/min: 99.5/; s/max: 500/max: 501/' "s/max-wait=$wait/max-wait=4m/" s/gather=100/gather=99/; do
            sed "$edit" old.yaml | exits 1 "$coalmine" diff --exit-code --runs 50 --rps 100 old.yaml -
            grep -E '^✗.*(can expose users more|allows more than before|waits for requests for up to 4m)' "$out"
        done
    done
}

write_environments() { # before/ has the same Canary in dev/ and prod/, but dev allows more errors
    write_old
    mkdir -p before/dev before/prod
    sed 's/min: 99/min: 90/' old.yaml >before/dev/canary.yaml
    cp old.yaml before/prod/canary.yaml
    cp -r before after
}

test_a_namesake_does_not_hide_a_removed_canary() {
    write_environments
    rm after/prod/canary.yaml
    echo "$workload" | tee after/dev/app.yaml >after/prod/app.yaml
    exits 1 "$coalmine" diff before after --exit-code
    equals "$(head -n 1 "$out")" '`shop/web (before/prod/canary.yaml)` is removed'
    says 'this Canary no longer protects its workload'
}

test_namesakes_in_renamed_files_are_paired_one_to_one() {
    write_environments
    mv after/dev/canary.yaml after/dev/web.yaml
    mv after/prod/canary.yaml after/prod/web.yaml
    exits 0 "$coalmine" diff before after
    says 'The release policies are unchanged.'
    cp after/dev/web.yaml after/prod/web.yaml
    exits 1 "$coalmine" diff before after --exit-code --runs 50 --rps 20
    says '`min: 99 → 90`'
}

test_renamed_folders_in_another_order_change_nothing() {
    write_environments
    mv after/dev after/staging
    mv after/prod after/live
    exits 0 "$coalmine" diff before after --exit-code --runs 50 --rps 20
    says 'The release policies are unchanged.'
}

run_cases
