canary:
  analysis:
    threshold: 2
    stepWeight: 50
    maxWeight: 50
    mirror: true
    stepWeightPromotion: 25
    webhooks:
      - {name: pre-rollout, type: pre-rollout, url: "http://hooks.test/"}
      - {name: confirm-traffic-increase, type: confirm-traffic-increase, url: "http://hooks.test/"}
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
