# The first step gets 30 requests a minute. The success rate has its 100 at 5m, and the latency, which drops its first minute, at 6m.
title: only the excused metric begins its window anew
canary:
  provider: kubernetes
  annotations:
    coalmine.dev/weight-by: pods
    coalmine.dev/rollback: at-once
    coalmine.dev/warm-up: 1m
    coalmine.dev/judge.request-duration: threshold gather=100 max-wait=30m
    coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=30m
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [10, 25, 50]
    metrics:
      - {name: request-duration, thresholdRange: {max: 250}, interval: 1m}
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
world: {replicas: 10}
model:
  requests: 5
  versions:
    default: {latency: {p50: 40ms, p99: 200ms}}
    v2: {coldPods: {for: 1m, slowdown: 10}}
expect:
  phase: Succeeded
  events: [{text: Advance podinfo.test canary weight 25, at: 6m}]
  never: {failedChecks: {above: 0}}
