title: two failed checks of three are still forgiven
canary:
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [10, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
metrics:
  request-success-rate: {during: [{from: 2m30s, to: 4m30s, is: 95}], otherwise: 99.9}
expect: {phase: Succeeded, failedChecks: 2, finished: 7m}
