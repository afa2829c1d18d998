title: a manual step lasts its length, and then until a person approves
canary:
  annotations: {coalmine.dev/step-lengths: "20=5m, 20=manual"}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [20, 50]
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
timeline:
  - {at: 0s, deploy: v2}
  - {at: 30m30s, command: approve}
expect: {phase: Succeeded, weights: [20, 50, 0], finished: 34m}
