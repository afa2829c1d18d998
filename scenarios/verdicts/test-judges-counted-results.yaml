# Each minute has one error among 30 requests. Two make a bad result, which uses them up.
title: consecutive counts bad results, and not the checks that wait for one
canary:
  provider: istio
  annotations:
    coalmine.dev/judge.request-success-rate: consecutive k=2
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
model: {requests: 1, versions: {v2: {errors: 3.34%}}}
expect:
  phase: Failed
  events:
    - {text: /Wait for more requests/, at: 2m}
    - {text: /was only forgiven/, at: 3m}
    - {text: /Wait for more requests/, at: 4m}
    - {text: /Halt .* success rate/, at: 5m}
