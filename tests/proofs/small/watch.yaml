canary:
  annotations: {coalmine.dev/watch: 1m}
  analysis:
    threshold: 2
    stepWeight: 50
    maxWeight: 50
    webhooks:
      - {name: rollback, type: rollback, url: "http://hooks.test/"}
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
