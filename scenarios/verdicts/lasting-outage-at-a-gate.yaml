title: a lasting outage of both versions ends the release three minutes later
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
    canary: {during: [{from: 10m, to: 50m, is: 70}], otherwise: 100}
    primary: {during: [{from: 10m, to: 50m, is: 70}], otherwise: 100}
hooks: {gate: {at: {0s: closed, 1h: open}}}
expect:
  phase: Failed
  events: [{text: /Halt .* success rate/, at: 13m}, {text: /Rolling back/, at: 14m}]
