# Only the latency is excused, so the three checks after the first step fail, as they would without a warm-up.
title: errors count during the warm-up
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
    v2: {errors: 5%, coldPods: {for: 1m, slowdown: 10}}
expect:
  phase: Failed
  finished: 4m
