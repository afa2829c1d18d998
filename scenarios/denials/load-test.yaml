# Without its load test the version has no values. That fails no check, and no deadline ends the wait.
title: "a denied load test holds a healthy release until it is allowed"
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
metrics:
  cpu: {during: [{from: 0s, to: 1h, is: none}], otherwise: 10}
faults: [{fail: hook, to: 1h, outcome: denied}]
expect:
  phase: Succeeded
  states: [{at: 59m, phase: Progressing, canaryWeight: 25, failedChecks: 0}]
  events: [{text: "/until this is allowed: the operator's settings forbid it/", count: 1}]
