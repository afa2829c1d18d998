# Only one check waits, so a version that has stopped answering is still rolled back.
title: "a metric that stays empty after a denial fails its second check"
canary:
  provider: kubernetes
  analysis:
    interval: 1m
    threshold: 1
    iterations: 6
    metrics: [{name: cpu, templateRef: {name: cpu}, thresholdRange: {max: 80}, interval: 1m}]
    webhooks: [{name: load, type: rollout, url: "http://loadtester.other/"}]
metrics:
  cpu: {during: [{from: 4m, to: 2h, is: none}], otherwise: 10}
faults: [{fail: hook, from: 3m30s, to: 29m30s, outcome: denied}]
expect:
  phase: Failed
  events: [{text: /Wait for the data of cpu/, count: 1}]
