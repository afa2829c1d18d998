# The first check of each step is excused, and the second passes. So the release takes three minutes longer.
title: a warm-up holds each step until its pods are warm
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
    v2: {coldPods: {for: 1m, slowdown: 10}}
expect:
  phase: Succeeded
  finished: 9m
  events: [{text: /warming up/, count: 3}]
  never: {failedChecks: {above: 0}}
