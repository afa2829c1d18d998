# Good values do not replace the test that was denied.
title: "blue/green counts no iteration while its test is denied"
canary:
  provider: istio
  progressDeadlineSeconds: 120
  analysis:
    interval: 1m
    threshold: 1
    iterations: 3
    metrics: [{name: cpu, templateRef: {name: cpu}, thresholdRange: {max: 80}, interval: 1m}]
    webhooks: [{name: load, type: rollout, url: "http://localhost:9000/"}]
metrics: {cpu: 10}
faults: [{fail: hook, to: 30m, outcome: denied}]
expect:
  phase: Succeeded
  states: [{at: 29m, phase: Progressing, iterations: 1, failedChecks: 0}]
