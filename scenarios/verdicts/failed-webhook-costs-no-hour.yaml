title: after a webhook has failed a check, the last check waits for 15 minutes
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [50]
    webhooks: [{name: test, url: "http://test/"}]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
model: {requests: 0.1}
hooks: {test: [500, 200]}
expect: {phase: Succeeded, events: [{text: /on few requests/, at: 17m}]}
