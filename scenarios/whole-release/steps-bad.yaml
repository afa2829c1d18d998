title: a leak that shows after twenty minutes meets 1 % of the users
canary:
  annotations:
    coalmine.dev/step-lengths: 1=30m, 10=5m
  analysis:
    interval: 1m
    threshold: 5
    stepWeights: [1, 10, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
metrics:
  request-success-rate: {during: [{from: 20m30s, to: 1h, is: 95}], otherwise: 99.9}
expect: {phase: Failed, weights: [1, 0], finished: 25m}
