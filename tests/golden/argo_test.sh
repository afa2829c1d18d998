#!/usr/bin/env bash
# `coalmine test --argo` gives a verdict only where Argo would agree with the converted Canary.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

rollout() { sed "${1-}" "$root/docs/migrate/rollout.yaml" >r.yaml; } # [SED-SCRIPT]
error_rate='s/code!~/code=~/; s/>= 0.99/<= 0.01/'
is_not_tested() { # WHY
    exits 1 "$coalmine" test --argo r.yaml
    says "not tested, because $1"
    exits 1 "$coalmine" test --argo -o json r.yaml
    equals "$(jq -c '[.cases[0].releases[]] | unique' "$out")" '[null]'
}

test_a_sound_rollout_passes_and_says_how() {
    rollout
    exits 0 "$coalmine" test --argo --require-expect r.yaml "$root/docs/checks/base.yaml"
    says 'Rollout prod/shop: promotes a healthy release; stops 50% errors and 5% errors'
    says "simulated as the Canary that 'convert' makes"
    says 'not evaluated: r.yaml:7: a Canary has no rollbackWindow'
    says '1 Canary, 1 Rollout'
}

test_an_apostrophe_in_a_comment_of_a_query_is_no_error() {
    cat >t.yaml <<'END'
apiVersion: argoproj.io/v1alpha1
kind: AnalysisTemplate
metadata: {name: requests}
spec:
  args: [{name: window, value: 1m}]
  metrics:
    - name: requests
      successCondition: result[0] >= 10
      provider:
        prometheus:
          address: http://prometheus:9090
          query: |
            # don't count probes
            sum(rate(requests_total{path!="/healthz"}[{{args.window}}]))
END
    exits 0 "$coalmine" check --argo --fail-on warning t.yaml
    sed -i 's/path!=/path!!/' t.yaml
    exits 1 "$coalmine" check --argo t.yaml
    says CM403
}

test_without_the_option_it_is_named() {
    rollout
    for format in text tap junit json; do
        exits 0 "$coalmine" test --require-expect -o $format r.yaml "$root/docs/checks/base.yaml"
        says 'left out without --argo: prod/shop'
    done
    exits 3 "$coalmine" test r.yaml
}

test_what_argo_always_aborts_fails() {
    rollout 's/result\[0\]/result/'
    exits 1 "$coalmine" test --argo r.yaml
    says CM903
    rollout '/args: .*value:/d'
    exits 1 "$coalmine" test --argo r.yaml
    says CM904
    rollout "$error_rate"
    exits 1 "$coalmine" test --argo r.yaml
    says 'rolls back a healthy release'
}

test_a_failure_points_to_the_analysis_template() {
    rollout 's/5\.\./4../'
    exits 1 "$coalmine" test --argo r.yaml
    says 'promotes a release with 50% errors'
    says "r.yaml:$(grep -n query: r.yaml | cut -d: -f1): metric success"
    does_not_say 'r.yaml:0'
}

test_an_error_concerns_only_the_rollouts_that_use_the_template() {
    rollout 's/result\[0\]/result/; s/: prod/: dev/'
    cp "$root/docs/migrate/rollout.yaml" .
    exits 1 "$coalmine" test --argo .
    says 'ok     Rollout prod/shop'
    exits 0 "$coalmine" test --argo --name prod/shop .
    sed -i '1,/^---/d' r.yaml
    exits 3 "$coalmine" test --argo .
    says CM903
}

test_a_lost_metric_may_stop_what_the_others_miss() {
    rollout 's/5\.\./4../; s/^  metrics:/&\n    - {name: smoke, successCondition: result, provider: {web: {url: "http:\/\/shop-canary\/"}}}/'
    exits 1 "$coalmine" test --argo r.yaml
    says 'errors not evaluated, because metric smoke was not converted'
    does_not_say 'misses'
    grep -o '# coalmine: .*' "$out" | cat - r.yaml >accepted.yaml
    exits 0 "$coalmine" test --argo accepted.yaml
    says '1 excused'
}

test_what_only_the_canary_would_stop_is_not_judged() {
    rollout 's/failureLimit: 2/&\n      count: 2/; s/^  metrics:/&\n    - {name: smoke, successCondition: result, provider: {web: {url: "http:\/\/shop-canary\/"}}}/'
    is_not_tested 'one of its metrics cannot fail'
    rollout 's/service="{{args.service}}"/app="shop"/'
    is_not_tested 'its queries do not single out'
    rollout 's/service="{{args.service}}"/namespace="prod"/'
    exits 1 "$coalmine" test --argo r.yaml
    says 'not tested, because its queries do not single out the new version under Argo [CM905]; '
    does_not_say 'not evaluated'
    does_not_say 'healthy service'
}

test_what_only_the_canary_would_roll_back_is_not_judged() {
    rollout "$error_rate; s/result\[0\]/len(result) == 0 || &/"
    is_not_tested 'a query has no value'
    rollout 's/sum(/sum by (pod) (/'
    is_not_tested 'a Canary cannot read'
}

test_a_rollout_fails_if_none_of_its_metrics_can() {
    for edit in 's/failureLimit: 2/&\n      count: 2/' 's/failureLimit: 2/failureLimit: 500/' \
        '/successCondition/d' 's/>= 0.99/>= 0/' 's/startingStep: 1/startingStep: 20/'; do
        rollout "$edit"
        exits 1 "$coalmine" test --argo r.yaml
        says 'FAILED Rollout prod/shop: does not work under Argo: no metric of shop can fail [CM908]'
        exits 1 "$coalmine" check --argo --fail-on warning r.yaml
        says 'no metric of shop can fail'
    done
}

run_cases
