title: short faults of the new version alone add up at a gate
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
    primary: 100
hooks: {gate: {at: {0s: closed, 1h: open}}}
expect:
  phase: Failed
  events: [{text: /Rolling back/, at: 20m}]
