# Each step by pods brings new pods, which are slow for their first minute. So each of the three steps fails a check.
title: cold pods use up the failed checks
canary:
  provider: kubernetes
  annotations:
    coalmine.dev/weight-by: pods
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
    v2: {coldPods: {for: 1m, slowdown: 10}}
expect:
  phase: Failed
  weights: [10, 25, 50, 0]
  checks: {request-duration: {pass: 2, fail: 3}}
