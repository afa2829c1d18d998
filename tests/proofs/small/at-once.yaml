canary:
  annotations: {coalmine.dev/rollback: at-once}
  analysis:
    threshold: 2
    stepWeight: 50
    maxWeight: 50
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
