title: a revert needs no analysis, but the version that it took back does
canary:
  annotations:
    coalmine.dev/quick-revert: 1h
  analysis:
    interval: 1m
    threshold: 5
    stepWeights: [10, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 10m, deploy: v1}
  - {at: 20m, deploy: v2}
expect:
  states: [{at: 13m30s, phase: Succeeded, promoted: v1}]
  weights: [10, 50, 0, 100, 0, 10, 50, 0]
  events: [{text: /without analysis/, count: 1}]
  promoted: v2
