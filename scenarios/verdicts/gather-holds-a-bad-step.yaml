# The first step gets 6 requests a minute. It takes eleven errors to rule out 99% of 1,000.
title: below the number of gather, a value out of bounds takes no step
canary:
  provider: istio
  annotations:
    coalmine.dev/judge.request-success-rate: threshold gather=1000
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [1, 50, 100]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
model: {requests: 10, versions: {v2: {errors: 50%}}}
expect: {phase: Failed, weights: [1, 0], events: [{text: /success rate 50.00%/, at: 5m}]}
