# From 3m the canary has all 60 requests a minute. The latency has had its 100 before, and does not wait again.
title: with gather, a step to all traffic needs requests of its own, but only of that metric
canary:
  provider: istio
  annotations:
    coalmine.dev/judge.request-success-rate: threshold gather=70
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [90, 100]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
      - {name: request-duration, thresholdRange: {max: 500}, interval: 1m}
model: {requests: 1}
expect:
  phase: Succeeded
  events:
    - {text: /weight 100/, at: 3m}
    - {text: /Wait for more requests before judging request-success-rate/, at: 4m}
    - {text: /before judging request-duration/, count: 1} # at 2m
    - {text: /Copying/, at: 5m}
