# One of the first 30 requests fails, which the plain bound of 99% would not allow.
title: min-samples on the latency leaves the success rate its verdict
canary:
  provider: istio
  annotations:
    coalmine.dev/judge.request-duration: threshold min-samples=1
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
      - {name: request-duration, thresholdRange: {max: 500}, interval: 1m}
model: {requests: 2, versions: {v2: {warmup: {for: 2m, errors: 12%}}}}
runs:
  - name: default
    expect: {phase: Succeeded}
  - name: without the rules
    comply: [counted-requests]
    expect: {phase: Failed}
