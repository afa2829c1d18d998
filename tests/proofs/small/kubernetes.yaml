canary:
  provider: kubernetes
  analysis:
    threshold: 2
    iterations: 1
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
