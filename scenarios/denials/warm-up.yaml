# Without the load test the pods get no requests, so they are still cold when it is allowed.
title: "a denied load test does not use up the warm-up"
canary:
  provider: istio
  annotations: {coalmine.dev/warm-up: 1m}
  analysis:
    interval: 1m
    threshold: 1
    iterations: 3
    metrics: [{name: request-duration, thresholdRange: {max: 250}, interval: 1m}]
    webhooks: [{name: load, type: rollout, url: "http://localhost:9000/"}]
metrics:
  request-duration:
    during: [{from: 0s, to: 30m, is: none}, {from: 30m, to: 32m, is: 900}]
    otherwise: 100
faults: [{fail: hook, to: 30m, outcome: denied}]
expect:
  phase: Succeeded
  events: [{text: /warming up/, count: 2}]
