canary:
  analysis:
    threshold: 2
    stepWeight: 50
    maxWeight: 50
    webhooks:
      - {name: confirm-rollout, type: confirm-rollout, url: "http://hooks.test/"}
      - {name: confirm-promotion, type: confirm-promotion, url: "http://hooks.test/"}
      - {name: rollback, type: rollback, url: "http://hooks.test/"}
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
