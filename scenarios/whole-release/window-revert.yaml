title: after hours a revert runs, and a newer version waits
clock: 2026-03-26T15:30:00+01:00
canary:
  annotations:
    coalmine.dev/window: Mon-Thu 9-16 Europe/Berlin
    coalmine.dev/quick-revert: 1h
  analysis:
    interval: 1m
    threshold: 5
    stepWeights: [10, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 24m, deploy: v3}
  - {at: 26m30s, deploy: v4} # takes the place of v3, and cannot finish by 16:00
  - {at: 50m, deploy: v1}
expect:
  weights: [10, 50, 0, 10, 50, 0, 100, 0]
  states: [{at: 49m, phase: Progressing, applied: v4, canaryWeight: 0}]
  promoted: v1
  finished: 52m40s
