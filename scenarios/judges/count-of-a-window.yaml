# The first step gets 120 requests a minute. Its scrapes span 45 seconds, and increase() extrapolates.
title: min-samples counts the whole window
canary:
  annotations: {coalmine.dev/judge.request-success-rate: threshold min-samples=100}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [20, 50]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
model: {requests: 10}
expect: {phase: Succeeded}
