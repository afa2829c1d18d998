# A check that passes advances at once, also during the warm-up.
title: a warm service loses no time
canary:
  provider: kubernetes
  annotations:
    coalmine.dev/weight-by: pods
    coalmine.dev/warm-up: 1m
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
    v2: {}
expect:
  phase: Succeeded
  finished: 6m
