# An interval below ten seconds means ten; a threshold of 0 means 1.
title: what is clamped
canary:
  provider: istio
  analysis:
    interval: 5s
    threshold: 0
    maxWeight: 50
    stepWeight: 50
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
metrics: {request-success-rate: {checks: [50]}}
expect:
  phase: Failed
  finished: 20s
  checks: {request-success-rate: 1}
