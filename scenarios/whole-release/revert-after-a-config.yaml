title: a revert stays quick after a config that was promoted by itself
canary:
  annotations:
    coalmine.dev/quick-revert: 1h
  analysis:
    interval: 1m
    threshold: 5
    stepWeights: [10, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
world: {configs: c1}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 10m, config: c2}
  - {at: 20m10s, deploy: v1}
expect:
  succeeded: 3
  weights: [10, 50, 0, 10, 50, 0, 100, 0]
  events: [{text: /without analysis/, at: 20m51s}]
