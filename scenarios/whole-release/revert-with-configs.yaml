title: an old workload with new configs is no revert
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
  - {at: 0s, config: c2}
  - {at: 10m, deploy: v1} # v1 has never run with c2
  - {at: 20m, config: c1}
expect:
  succeeded: 3
  weights: [10, 50, 0, 10, 50, 0, 100, 0]
  events: [{text: /without analysis/, at: 20m40s}]
