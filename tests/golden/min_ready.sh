#!/usr/bin/env bash
# The durations that explain and init print include minReadySeconds, as the operator's releases do.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

application() { # SECONDS
    cat <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo, namespace: test}
spec:
  replicas: 10
  minReadySeconds: $1
  selector: {matchLabels: {app: podinfo}}
  template:
    metadata: {labels: {app: podinfo}}
    spec: {containers: [{name: podinfo, image: "podinfo:v1", ports: [{containerPort: 80}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: podinfo, namespace: test}
spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}
END
}

canary() { # ANNOTATIONS PROVIDER STEPS
    cat <<END
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, namespace: test, annotations: {$1}}
spec:
  provider: $2
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 3, stepWeights: [$3], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}
END
}
in_place='coalmine.dev/in-place: "true"'

operator_takes() { # MINUTES: with app.yaml, give or take a minute
    {
        echo 'life: v1'
        echo 'canary: {provider: kubernetes, analysis: {stepWeights: [50]}}' # app.yaml is merged into it
        echo 'timeline: [{at: 20m, deploy: v2}]'
        echo "expect: {states: [{at: $((19 + $1))m, phase: Promoting}, {at: $((21 + $1))m, phase: Succeeded}]}"
        echo ---
        cat app.yaml
    } >life.yaml
    exits 0 "$coalmine" swarm life.yaml
}

test_explain_takes_as_long_as_the_operator_in_place() {
    { application 120 && canary "$in_place" kubernetes '20, 50'; } >app.yaml
    operator_takes 6
    exits 0 "$coalmine" explain app.yaml
    says 'minimum duration: 6m'
    says 'minReadySeconds (2m) is included'
    grep -qE '^ +2s .* analysis starts' "$out" || fail 'the analysis does not start with the first ready pod'
}

test_explain_waits_once_for_each_side_in_copy_mode() {
    { application 0 && canary '' istio '20, 50'; } >app.yaml
    exits 0 "$coalmine" explain app.yaml
    says 'minimum duration: 5m'
    does_not_say minReadySeconds
    { application 300 && canary '' istio '20, 50'; } >app.yaml
    exits 0 "$coalmine" explain app.yaml
    says 'minimum duration: 13m' # each side takes five ticks instead of one
}

test_init_counts_the_waves_of_pods() {
    application 0 >app.yaml
    exits 0 "$coalmine" init --in-place app.yaml
    says 'usually takes 3m; worst case 27m'
    application 120 >app.yaml
    exits 0 "$coalmine" init --in-place app.yaml
    says 'usually takes 8m: 3m, and about 5m for its 10 pods; worst case 32m with 10 pods'
    says 'stepWeights: [10, 25, 50]'
    canary "$in_place" kubernetes '10, 25, 50' >>app.yaml
    operator_takes 7
}

run_cases
