# The last check wants 300 requests, and the last step gets 150 a minute. The success rate has them at 7m, with those of the
# earlier steps. The latency drops the cold minute that ends at 6m, so it has them at 8m.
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
  events:
    - {text: Wait for more requests before judging request-duration of podinfo.test, at: 7m}
    - {text: /Copying/, at: 8m}
  never: {failedChecks: {above: 0}}
