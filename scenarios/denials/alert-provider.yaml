# Nobody would hear of a rollback.
title: "a release takes no step while its AlertProvider is denied"
canary:
  provider: istio
  progressDeadlineSeconds: 120
  analysis:
    interval: 1m
    threshold: 1
    maxWeight: 50
    stepWeight: 25
    metrics: [{name: cpu, templateRef: {name: cpu}, thresholdRange: {max: 80}, interval: 1m}]
metrics: {cpu: 10}
faults: [{fail: load, from: 90s, to: 30m, outcome: denied}]
expect:
  phase: Succeeded
  states: [{at: 29m, phase: Progressing, canaryWeight: 25, failedChecks: 0}]
