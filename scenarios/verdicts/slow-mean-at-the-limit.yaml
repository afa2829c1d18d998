# The canary has one request a minute. Its mean could still be within the bound after twenty.
title: at the limit, a mean of few requests is judged as it is
canary:
  provider: istio
  annotations:
    coalmine.dev/series: istio
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [50]
    metrics:
      - {name: request-mean-duration, thresholdRange: {max: 140}, interval: 1m}
model: {requests: 0.034, versions: {default: {latency: {p50: 50ms, p99: 200ms}}, v2: {latency: {p50: 150ms, p99: 300ms, mean: 160ms}}}}
expect: {phase: Failed, events: [{text: /Wait for more requests/, at: 2m}, {text: /Rolling back/, at: 16m}]}
