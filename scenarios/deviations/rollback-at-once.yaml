# The checks at 3m, 4m and 5m fail. Flagger leaves half of the traffic on v2 for one more interval.
title: "rollback-at-once: the third failed check rolls back in the same tick"
canary:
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
  - {profile: flagger-1.44, expect: {finished: 6m}}
  - {profile: default, expect: {finished: 5m}}
