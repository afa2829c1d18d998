title: a bad version follows a good one
canary:
  provider: istio
  analysis:
    interval: 30s
    threshold: 5
    stepWeights: [10, 25, 50]
    metrics: [{name: request-success-rate, interval: 5m, thresholdRange: {min: 99}}]
model:
  requests: 100
  versions: {default: {errors: 0%}, v3: {errors: 2%}}
timeline: [{at: 0s, deploy: v2}, {at: 3m, deploy: v3}]
expect: {phase: Failed, promoted: v2}
