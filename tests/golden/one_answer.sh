#!/usr/bin/env bash
# One Canary gets one answer from every verb.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

rate='{name: request-success-rate, thresholdRange: {min: 99}}'
canary() { # ANALYSIS [ANNOTATIONS]
    cat <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: prod, annotations: {${2-}}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 8080}
  analysis: {interval: 1m, threshold: 3, $1}
END
}
load() { echo "{name: ${2-load}, url: 'http://loadtester.tools/', metadata: {cmd: '$1'}}"; }
blue_green() { canary "iterations: 5, metrics: [$rate], webhooks: [$1]"; }

test_a_load_that_misses_the_new_version_fails_everywhere() {
    local command
    for command in 'hey -z 1m -q 10 -c 2 http://'{shop.prod:8080,shop-primary.prod:8080,cart.prod,shop-canary.prod:81,shop-canary:8080}/ \
        'hey -z 1m http://shop.prod.svc.cluster.local:8080/'; do
        blue_green "$(load "$command")" >c.yaml
        exits 1 "$coalmine" test c.yaml
        says 'load test load misses it'
        exits 1 "$coalmine" check --fail-on warning c.yaml
        equals "$(grep -c 'CM5[12][189]' "$out")" 1
        exits 1 "$coalmine" mutate c.yaml --runs 20
        exits 0 "$coalmine" simulate c.yaml --errors 0%
        says 'shop.prod: Failed'
    done
}

test_a_load_that_may_arrive_is_no_failure() {
    local hooks astray
    astray=$(load 'hey -z 1m -q 10 -c 2 http://shop.prod:8080/' other)
    for hooks in "$(load 'hey -z 1m -q 10 -c 2 http://shop-canary.prod:8080/'), $astray" "$(load 'hey -z 1m http://shop-canary.prod:8080/')"; do
        blue_green "$hooks" >c.yaml
        exits 0 "$coalmine" test --require-expect c.yaml
        says 'promotes a healthy release; stops'
        exits 0 "$coalmine" check --fail-on warning c.yaml
        exits 0 "$coalmine" simulate c.yaml --errors 0%
        says 'shop.prod: Succeeded'
    done
    for hooks in '' "$(load 'hey -z 1m -q 10 -c 2 https://preview.example.com/')" "$(load 'curl http://shop-canary.prod:8080/'), $astray"; do
        blue_green "$hooks" >c.yaml
        exits 0 "$coalmine" test c.yaml
        says 'promotes a healthy release if something sends it requests'
        exits 0 "$coalmine" check c.yaml
        does_not_say CM521
    done
}

test_an_error_beside_the_policy_blocks_no_answer() {
    local verb
    canary "stepWeights: [20, 50], metrics: [$rate]" | sed 's/^  service/  autoscalerRef: {apiVersion: autoscaling\/v2, kind: HorizontalPodAutoscaler, name: shop}\n&/' >c.yaml
    echo '{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: shop, namespace: prod},
        spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}}}' >hpa.yaml
    for verb in test simulate explain 'prove --no-stories' {sweep,mutate,tune}' --runs 20'; do
        # shellcheck disable=SC2086 # the verb has options
        exits 3 "$coalmine" $verb .
        says CM702
        grep -q 'healthy\|Succeeded\|promote' "$out" || fail "$verb does not answer"
    done
}

run_cases
