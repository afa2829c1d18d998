title: a long step of 1 % adds its requests up to min-samples, at 100 requests a second
canary:
  annotations:
    coalmine.dev/step-lengths: 1=4m, 10=2m
    coalmine.dev/judge.request-success-rate: "k-of-n k=3 n=5 min-samples=100"
  analysis: {interval: 1m, threshold: 5, stepWeights: [1, 10, 50], metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
model: {requests: 100}
expect: {phase: Succeeded}
