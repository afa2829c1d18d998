# R16: a threshold of 3 means three failed checks, so the canary has its 10 % for three intervals. Flagger adds a
# fourth (flagger/one-more-interval.yaml).
title: how long a bad release is exposed
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 3
    maxWeight: 50
    stepWeight: 10
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
metrics: {request-success-rate: 50}
expect:
  phase: Failed
  weights: [10, 0]
  events:
    - {text: Advance podinfo.test canary weight 10, at: 1m}
    - {text: Halt podinfo.test advancement success rate 50.00% < 99%, at: 4m}
    - {text: Rolling back podinfo.test failed checks threshold reached 3, at: 4m}
  states:
    - {at: 3m, phase: Progressing, failedChecks: 2, canaryWeight: 10}
    - {at: 4m, phase: Failed, canaryWeight: 0}
