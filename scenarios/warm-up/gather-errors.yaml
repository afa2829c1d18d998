# At 30 requests a minute, the second error is certain to break 99 % of 100, and comes in the second minute. So a check fails at 3m.
title: a success rate keeps the requests that it has gathered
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
    v2: {errors: 4%, coldPods: {for: 2m, slowdown: 10}}
expect:
  phase: Failed
  states: [{at: 3m05s, failedChecks: 1}]
