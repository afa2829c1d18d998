# The check that reaches the threshold does not roll back: the next tick does. The canary keeps its traffic
# for one interval more than threshold × interval. `rollback: next-tick` keeps that under the default profile.
title: the rollback comes one interval after the last failed check
canary:
  annotations: {coalmine.dev/rollback: next-tick}
  provider: istio
  analysis:
    interval: 1m
    threshold: 1
    maxWeight: 50
    stepWeight: 10
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
metrics: {request-success-rate: 90}
expect:
  phase: Failed
  finished: 3m
  checks: {request-success-rate: 1}
  states:
    - {at: 2m, failedChecks: 1, canaryWeight: 10}
    - {at: 3m, phase: Failed, canaryWeight: 0}
runs:
  - profile: flagger-1.44
  - profile: default
