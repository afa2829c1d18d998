# A gate before each increase of traffic. While it refuses the weight stays, the checks go on, and one
# alert says so.
title: confirm-traffic-increase, closed for three minutes
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 5
    maxWeight: 30
    stepWeight: 10
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
    webhooks: [{name: more, type: confirm-traffic-increase, url: "http://flagger-loadtester.test/gate/check"}]
hooks: {more: {at: {0s: open, 90s: closed, 4m30s: open}}}
expect:
  phase: Succeeded
  weights: [10, 20, 30, 0]
  checks: {request-success-rate: 6}
  events:
    - {text: Advance podinfo.test canary weight 10, at: 1m}
    - {text: /traffic increase approval more/, count: 3}
    - {text: Advance podinfo.test canary weight 20, at: 5m}
  alerts:
    - {text: Canary traffic increase is waiting for approval., count: 1}
