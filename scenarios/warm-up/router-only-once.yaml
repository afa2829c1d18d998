# All pods got requests at the first step. So a version that turns slow at 50 % fails its next three checks.
title: behind a router only the first step has a warm-up
canary:
  provider: istio
  annotations:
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
    v2: {onset: {weight: 50, slowdown: 10}}
expect:
  phase: Failed
  finished: 6m
  never: {event: /warming up/}
