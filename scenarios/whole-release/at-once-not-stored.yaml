title: users go back at once even if the status cannot be written
canary:
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [10, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
metrics:
  request-success-rate: {during: [{from: 2m30s, to: 1h, is: 95}], otherwise: 99.9}
faults: [{fail: save, from: 5m, to: 7m30s}]
expect:
  phase: Failed
  weights: [10, 50, 0]
  states: [{at: 5m1s, canaryWeight: 0}]
