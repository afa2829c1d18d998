title: the other metrics decide while an observed one cannot be read
canary:
  annotations:
    coalmine.dev/observe-only: request-duration
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 10
    maxWeight: 80
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
metrics:
  request-success-rate: {during: [{from: 3m30s, to: 1h, is: 95}], otherwise: 99.9}
  request-duration: {error: connection refused}
expect: {phase: Failed, weights: [10, 20, 30, 0], finished: 8m}
