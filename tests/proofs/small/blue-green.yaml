canary:
  analysis:
    threshold: 2
    iterations: 1
    mirror: true
    webhooks:
      - {name: confirm-promotion, type: confirm-promotion, url: "http://hooks.test/"}
      - {name: rollback, type: rollback, url: "http://hooks.test/"}
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
