title: a reverted version is analysed, also if the revert went back two versions
canary:
  analysis: {interval: 1m, threshold: 5, stepWeights: [10, 50], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 10m, deploy: v3}
  - {at: 20m, deploy: v1}
  - {at: 23m30s, deploy: v3}
expect:
  succeeded: 4
  states: [{at: 23m20s, phase: Promoting}]
  never: {event: /without analysis/}
