#!/usr/bin/env bash
# How long probes keep a new pod unready, and when CM211 says that this misses the progress deadline.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

probes() { # STARTUP_DELAY READINESS_DELAY
    echo "startupProbe: {tcpSocket: {port: 80}, initialDelaySeconds: $1}, readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: $2}"
}
app() { # STARTUP_DELAY READINESS_DELAY DEADLINE; $sidecar has a sidecar's probes, and $interval and $in_place change the Canary
    local provider=istio notes=''
    [ -z "${in_place-}" ] || provider=kubernetes notes='coalmine.dev/in-place: "true", coalmine.dev/series: http_requests_total'
    cat >app.yaml <<END
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: test}
spec: {replicas: 1, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {
  initContainers: [${sidecar:+"{name: proxy, image: \"proxy:v1\", restartPolicy: Always, $sidecar}"}],
  containers: [{name: web, image: "web:v1", ports: [{name: http, containerPort: 80}], $(probes "$1" "$2")}]}}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: test, annotations: {$notes}}
spec: {provider: $provider, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80}, progressDeadlineSeconds: $3,
  analysis: {interval: ${interval:-1m}, threshold: 3, stepWeights: [10, 25, 50], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}
END
}
warns() { # SECONDS
    exits 0 "$coalmine" check app.yaml
    says CM211
    says "its pods need at least $1s to become ready"
}
is_quiet() {
    exits 0 "$coalmine" check app.yaml
    does_not_say CM211
}
operator_ends() { # PHASE: with pods that answer their first probe, after 60 seconds
    printf '%s\n' 'life: v1' 'rules: []' 'world: {startup: 60500ms}' 'timeline: [{at: 30m, deploy: v2}]' 'until: 70m' | cat - app.yaml >life.yaml
    exits 0 "$coalmine" simulate life.yaml
    says "$1 at"
}

test_only_the_longer_delay_of_a_container_counts() {
    app 30 30 60
    is_quiet
    exits 0 "$coalmine" test app.yaml
    app 120 5 60
    warns 120
    exits 1 "$coalmine" test app.yaml
    app 5 120 60
    warns 120
    exits 1 "$coalmine" test app.yaml
}

test_two_delays_that_each_fit_into_an_interval_add_no_time() {
    app 45 45 600
    # The steps come at 1m, 2m and 3m, the copy at 4m, and the primary is ready for the tick at 5m.
    printf '%s\n' 'canary: app.yaml' 'expect: {phase: Succeeded, finished: 6m}' >story.yaml
    exits 0 "$coalmine" test story.yaml
    exits 0 "$coalmine" prove --no-stories --mishaps 0 --done-within 6m30s app.yaml
}

test_only_a_sidecars_startup_delays_the_application() {
    sidecar=$(probes 40 40) app 0 0 50
    is_quiet
    sidecar=$(probes 50 0) app 0 50 80
    warns 100
    sidecar=$(probes 10 70) app 0 50 65
    warns 70
}

test_a_delay_that_equals_the_deadline_is_reported_if_the_operator_rolls_back() {
    for interval in 30s 1m; do
        app 0 60 60
        operator_ends Failed
        warns 60
    done
    for interval in 45s 2m; do
        app 0 60 60
        operator_ends Succeeded
        is_quiet
    done
}

test_in_place_a_delay_may_equal_the_deadline() {
    in_place=1 app 0 60 60
    operator_ends Succeeded
    is_quiet
}

run_cases
