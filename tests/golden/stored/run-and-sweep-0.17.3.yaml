canary:
  provider: kubernetes
  annotations: {coalmine.dev/observe-only: request-duration}
  analysis:
    interval: 1m
    threshold: 2
    iterations: 5
    metrics:
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
metrics: {request-duration: 900, request-success-rate: [100, 100, 90]}
