# The first check after the denial starts the load test again, so it has no values yet.
title: "an empty answer fails no check right after a denied load test is allowed"
canary:
  provider: kubernetes
  analysis:
    interval: 1m
    threshold: 1
    iterations: 6
    metrics: [{name: cpu, templateRef: {name: cpu}, thresholdRange: {max: 80}, interval: 1m}]
    webhooks: [{name: load, type: rollout, url: "http://loadtester.other/"}]
metrics:
  cpu: {during: [{from: 4m, to: 30m30s, is: none}], otherwise: 10}
faults: [{fail: hook, from: 3m30s, to: 29m30s, outcome: denied}]
expect:
  phase: Succeeded
  events: [{text: /Wait for the data of cpu/, count: 1}]
