# The switch may be open, so a denial does not count as its no.
title: "a release takes no step while its rollback webhook is denied"
canary:
  provider: istio
  progressDeadlineSeconds: 120
  analysis:
    interval: 1m
    threshold: 1
    maxWeight: 50
    stepWeight: 25
    metrics: [{name: cpu, templateRef: {name: cpu}, thresholdRange: {max: 80}, interval: 1m}]
    webhooks: [{name: switch, type: rollback, url: "http://localhost:9000/"}]
metrics: {cpu: 10}
hooks: {switch: closed}
faults: [{fail: hook, from: 90s, to: 30m, outcome: denied}]
expect:
  phase: Succeeded
  states: [{at: 29m, phase: Progressing, canaryWeight: 25, failedChecks: 0}]
