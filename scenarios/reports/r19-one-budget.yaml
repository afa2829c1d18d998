# R19: pre-rollout hooks, rollout hooks and metrics spend the same budget: one failure of each is a rollback at a
# threshold of 3.
title: one budget for hooks and metrics
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 3
    maxWeight: 50
    stepWeight: 10
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
    webhooks:
      - {name: acceptance, type: pre-rollout, url: "http://t.test/"}
      - {name: load, type: rollout, url: "http://t.test/"}
hooks:
  acceptance: [403, 200]
  load: [403, 200]
metrics: {request-success-rate: {checks: [50, 100]}}
expect:
  phase: Failed
  weights: [10, 0]
  states:
    - {at: 1m, failedChecks: 1, canaryWeight: 0}
    - {at: 3m, failedChecks: 2, canaryWeight: 10}
    - {at: 4m, phase: Failed, canaryWeight: 0}
  events:
    - /pre-rollout check acceptance failed/
    - /external check load failed/
    - Halt podinfo.test advancement success rate 50.00% < 99%
    - Rolling back podinfo.test failed checks threshold reached 3
