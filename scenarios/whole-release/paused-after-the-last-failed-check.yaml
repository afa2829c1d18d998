title: paused after the last failed check
canary:
  annotations: {coalmine.dev/rollback: next-tick}
  provider: istio
  progressDeadlineSeconds: 300
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 50
    stepWeight: 10
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
model:
  requests: 50
  versions:
    v1: {errors: 0.1%}
    v2: {errors: 0.1%, onset: {weight: 30, errors: 20%}}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 5m30s, command: pause}
  - {at: 2h, command: resume}
expect: {phase: Failed, finished: 6m}
