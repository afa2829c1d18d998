title: a version whose pods crash under the full load gets no second try
canary:
  annotations:
    coalmine.dev/watch: 10m
  analysis:
    interval: 1m
    threshold: 5
    stepWeights: [10, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 6m30s, pods: {canary: down}}
  - {at: 7m30s, pods: {canary: up}}
expect: {phase: Failed, weights: [10, 50, 100, 0], finished: 7m}
