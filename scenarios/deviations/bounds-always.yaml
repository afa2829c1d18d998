# A few requests a minute reach the canary, and one in five fails. So few errors prove no difference to the primary, but they break the bound.
# Flagger ignores the judge, and fails them too.
title: "bounds-always: a judge that compares also fails a value out of bounds"
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.request-success-rate: anytime alpha=0.01}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 3
      maxWeight: 30
      stepWeight: 10
      metrics:
      - name: request-success-rate
        interval: 1m
        thresholdRange: {min: 99}
model:
  requests: 0.3
  versions:
    default: {errors: 0.5%}
    v2: {errors: 20%}
runs:
  - profile: flagger-1.44
    expect: {phase: Failed}
  - comply: [bounds-always]
    expect: {phase: Succeeded}
  - profile: default
    expect: {phase: Failed, events: [/success rate 80.00% < 99%/]}
