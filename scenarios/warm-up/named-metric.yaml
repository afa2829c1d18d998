# New pods fail requests while their connections open.
title: a metric that the annotation names is excused too
canary:
  provider: kubernetes
  annotations:
    coalmine.dev/weight-by: pods
    coalmine.dev/warm-up: 1m, request-success-rate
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
    v2: {coldPods: {for: 1m, errors: 20%}}
expect:
  phase: Succeeded
  never: {failedChecks: {above: 0}}
