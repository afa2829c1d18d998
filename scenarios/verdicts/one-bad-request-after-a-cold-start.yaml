# The first step has several errors, which the test tolerates. The second has one among 60 requests.
title: one bad request after a tolerated result fails no ordinary step
canary:
  provider: istio
  annotations:
    coalmine.dev/judge.request-success-rate: consecutive k=2
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [10, 20, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
model: {requests: 5, versions: {v2: {warmup: {for: 2m30s, errors: 33%}}}}
expect: {phase: Succeeded, never: {failedChecks: {above: 0}}}
