title: the annotation rolls back in the same tick, also without the deviation
canary:
  annotations:
    coalmine.dev/rollback: at-once
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [10, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
metrics:
  request-success-rate: {during: [{from: 2m30s, to: 1h, is: 95}], otherwise: 99.9}
expect:
  phase: Failed
  weights: [10, 50, 0]
  alerts: [{text: Failed checks threshold reached 3, count: 1}]
runs:
  - {profile: default, expect: {finished: 5m}}
  - {profile: default, comply: [rollback-at-once], expect: {finished: 5m}}
  - {profile: flagger-1.44, expect: {finished: 6m}}
