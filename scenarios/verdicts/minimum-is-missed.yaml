# The wait ends at 16m with 39 requests, and the progress deadline ten checks later with 69.
title: a version that never has min-samples is rolled back after the wait and the deadline
canary:
  provider: istio
  annotations:
    coalmine.dev/judge.request-success-rate: threshold min-samples=100
  analysis:
    interval: 1m
    threshold: 3
    stepWeight: 10
    maxWeight: 50
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
model: {requests: 0.1}
expect: {phase: Failed, events: [{text: /too few requests came/, at: 26m}], never: {failedChecks: {above: 0}}}
