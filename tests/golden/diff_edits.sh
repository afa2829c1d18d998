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
s/interval: 1m/& # a comment/| was not edited
END
}

test_an_address_or_a_header_is_not_quoted() {
    compare s/secret1/secret2/g
    says '`url` changed in `notify`; `key` changed in `notify`'
    does_not_say secret
}

test_one_consequence_and_one_table_stay_unfolded() {
    compare 's/min: 99/min: 90/; /- {name: queue/d'
    equals "$(sed '/^<details>/,$d; /^$/d' "$out" | cut -d' ' -f1 | paste -sd' ')" '`shop/web`: ✗ | | |'
    says '✗ **Worse:** a release in which 5% of requests fail is no longer stopped.'
    says '| users exposed |'
    equals "$(tail -n 1 "$out")" '</details>'
}

test_the_text_begins_with_the_edits_too() {
    compare 's/min: 99/min: 95/' -o text
    equals "$(head -n 1 "$out")" 'shop/web: min: 99 → 95 in request-success-rate'
}

run_cases
