canary:
  provider: kubernetes
  annotations: {coalmine.dev/warm-up: 1m, coalmine.dev/weight-by: pods, coalmine.dev/rollback: at-once, coalmine.dev/watch: 1m}
  analysis:
    threshold: 2
    stepWeight: 50
    maxWeight: 50
    metrics: [{name: request-duration, interval: 1m, thresholdRange: {max: 500}}]
