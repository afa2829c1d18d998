# The success rate is named, but a version that fails every request goes at its first check.
title: no warm-up excuses a disaster
canary:
  provider: kubernetes
  annotations:
    coalmine.dev/weight-by: pods
    coalmine.dev/warm-up: 1m, request-success-rate
    coalmine.dev/judge.request-success-rate: threshold disaster=50
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [10, 25, 50]
    metrics:
      - {name: request-duration, thresholdRange: {max: 250}, interval: 1m}
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
world: {replicas: 10}
model:
  requests: 50
  versions:
    default: {latency: {p50: 40ms, p99: 200ms}}
    v2: {errors: 100%}
expect:
  phase: Failed
  finished: 2m
