# A denial is neither a pass nor a failure of the test.
title: "a release gets no traffic while its pre-rollout webhook is denied"
canary:
  provider: istio
  progressDeadlineSeconds: 120
  analysis:
    interval: 1m
    threshold: 1
    maxWeight: 50
    stepWeight: 25
    metrics: [{name: cpu, templateRef: {name: cpu}, thresholdRange: {max: 80}, interval: 1m}]
    webhooks: [{name: smoke, type: pre-rollout, url: "http://localhost:9000/"}]
metrics: {cpu: 10}
faults: [{fail: hook, to: 30m, outcome: denied}]
expect:
  phase: Succeeded
  states: [{at: 29m, phase: Progressing, canaryWeight: 0, failedChecks: 0}]
