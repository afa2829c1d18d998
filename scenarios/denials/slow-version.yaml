# Real requests warm the pods, so the warm-up ends as usual.
title: "a version that stays slow is rolled back although its load test is denied"
canary:
  provider: istio
  annotations: {coalmine.dev/warm-up: 1m}
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [25, 50]
    metrics: [{name: request-duration, thresholdRange: {max: 250}, interval: 1m}]
    webhooks: [{name: load, type: rollout, url: "http://localhost:9000/"}]
metrics: {request-duration: 900}
faults: [{fail: hook, outcome: denied}]
expect:
  phase: Failed
  cause: request-duration
  events: [{text: /warming up/, count: 2}]
