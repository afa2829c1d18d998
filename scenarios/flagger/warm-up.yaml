# A version that is slow while its caches fill: two checks fail, and it goes on after a whole good window.
title: a version that has to warm up
canary:
  provider: istio
  analysis:
    interval: 30s
    threshold: 8
    maxWeight: 50
    stepWeight: 25
    metrics: [{name: request-duration, thresholdRange: {max: 500}, interval: 1m}]
model:
  requests: 100
  versions:
    default: {latency: {p50: 60ms, p99: 250ms}}
    v2: {warmup: {for: 2m, slowdown: 5}}
expect:
  phase: Succeeded
  checks: {request-duration: {fail: 2}}
