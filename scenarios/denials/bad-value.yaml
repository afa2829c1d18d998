# The metrics are still read while a webhook is denied.
title: "a bad version is rolled back although its load test is denied"
canary:
  provider: istio
  progressDeadlineSeconds: 120
  analysis:
    interval: 1m
    threshold: 1
    maxWeight: 50
    stepWeight: 25
    metrics: [{name: cpu, templateRef: {name: cpu}, thresholdRange: {max: 80}, interval: 1m}]
    webhooks: [{name: load, type: rollout, url: "http://localhost:9000/"}]
metrics: {cpu: 99}
faults: [{fail: hook, outcome: denied}]
expect: {phase: Failed, cause: cpu, maxWeight: 25}
