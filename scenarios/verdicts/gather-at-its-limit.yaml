# The first step is at 1m. By 11m the canary has had 120 of the 300 requests that the last check wants.
title: at max-wait, the number of gather is enough
canary:
  provider: istio
  annotations:
    coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=10m
  analysis:
    interval: 1m
    threshold: 3
    stepWeight: 10
    maxWeight: 50
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
model: {requests: 0.5}
expect: {phase: Succeeded, events: [{text: /on few requests/, at: 11m}]}
