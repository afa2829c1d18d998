# One minute and the window of one minute excuse two checks. The next three fail.
title: a version that stays slow is still stopped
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
    v2: {latency: {p50: 400ms, p99: 2s}}
expect:
  phase: Failed
  finished: 6m
  events: [{text: /warming up/, count: 2}]
  never: {canaryWeight: {above: 10}}
