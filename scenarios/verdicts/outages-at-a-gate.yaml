title: short outages of both versions do not add up at a gate
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [50]
    webhooks: [{name: gate, type: confirm-promotion, url: "http://gate/"}]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
model: {requests: 20}
metrics:
  request-success-rate:
    canary: {during: [{from: 10m, to: 11m, is: 70}, {from: 20m, to: 22m, is: 70}, {from: 30m, to: 33m, is: 70}], otherwise: 100}
    primary: {during: [{from: 10m, to: 11m, is: 70}, {from: 20m, to: 22m, is: 70}, {from: 30m, to: 33m, is: 70}], otherwise: 100}
hooks: {gate: {at: {0s: closed, 1h: open}}}
expect:
  phase: Succeeded
  events: [{text: /the primary is out of bounds too/, count: 6}]
  never: {failedChecks: {above: 0}}
