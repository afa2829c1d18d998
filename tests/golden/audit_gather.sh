#!/usr/bin/env bash
# What `audit` and `tune` advise for a quiet service. The changed file must then meet the budget.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

canary() { # STEPS [ANNOTATIONS]
    cat >canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: web
  namespace: shop
  annotations: {${2:-team: shop}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    maxWeight: 50
    $1
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
      - {name: request-duration, thresholdRange: {max: 1000}, interval: 1m}
END
}
audit() { "$coalmine" audit canary.yaml --since 3d --runs 400 "$@"; }
advice_holds() { jq -e ".canaries[0] | $1" "$out"; }

test_the_default_verdict_stays_while_it_can_meet_the_budget() {
    canary 'stepWeight: 10'
    exits 0 audit --rps 1 -o json
    advice_holds '.fine and .advice == null'
    exits 0 audit --rps 0.5 -o json
    advice_holds '.fine and .advice == null'
    canary 'stepWeight: 10' && sed -i 's/min: 99/min: 90/' canary.yaml
    exits 0 audit --rps 1 -o json
    advice_holds '.advice | .falseRollbacks <= 0.02 and .caught >= 0.95 and (.set | keys | all(startswith("judge.") | not))'
}

test_with_plain_bounds_gather_meets_the_budget_in_time() {
    canary 'stepWeight: 10'
    exits 0 audit --rps 1 --comply counted-requests -o json
    advice_holds '.advice | .falseRollbacks <= 0.02 and .caught >= 0.95 and .promotedSeconds <= 1800'
    advice_holds '.advice.set | ."judge.request-duration" == ."judge.request-success-rate" and (."judge.request-duration" | test("gather=.* max-wait="))'
}

test_less_traffic_is_told_the_time_that_it_needs() {
    canary 'stepWeight: 10'
    exits 0 audit --rps 0.1
    says 'requests per check'
    says 'coalmine.dev/judge.request-success-rate: "threshold gather='
    says 'coalmine.dev/judge.request-duration: "threshold gather='
    says '(takes longer)'
}

test_a_wait_that_is_too_short_is_replaced_and_other_words_stay() {
    canary 'stepWeight: 10' 'coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=1h kind=success-rate'
    exits 0 audit --rps 0.04 -o json
    advice_holds '.falseRollbacks.p > 0.5 and .bolderAdvice.falseRollbacks <= 0.02'
    advice_holds '.bolderAdvice.set."judge.request-success-rate" | test("^threshold kind=success-rate gather=[0-9]+ max-wait=[0-9]+h$")'
}

test_users_of_flagger_get_no_annotation() {
    canary 'stepWeight: 10'
    exits 0 audit --rps 0.5 --profile flagger-1.44 -o wide
    does_not_say gather
}

test_tune_writes_it_and_keeps_the_steps() {
    canary 'stepWeights: [1, 2, 50]'
    sed -i 's/name: web/name: login/; s/namespace: shop/namespace: prod/; /maxWeight/d' canary.yaml # its generated past is quiet
    exits 1 audit --generate --db past.db --catch 5% --comply counted-requests
    exits 0 "$coalmine" tune canary.yaml --history past.db --runs 400 --max-false-rollbacks 2% --write --comply counted-requests
    grep -q 'gather=' canary.yaml
    grep -qF 'stepWeights: [1, 2, 50]' canary.yaml
    exits 0 "$coalmine" check --fail-on warning canary.yaml
    exits 0 "$coalmine" audit canary.yaml --runs 400 --history past.db --catch 5% --comply counted-requests
}

run_cases
