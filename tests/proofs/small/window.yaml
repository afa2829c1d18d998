canary:
  annotations: {coalmine.dev/window: Mon-Fri 00:03-17:00 UTC}
  analysis:
    threshold: 2
    stepWeight: 50
    maxWeight: 50
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
