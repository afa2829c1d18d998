title: a rollback does not care that the window has closed
clock: 2026-03-26T15:30:00+01:00
canary:
  annotations:
    coalmine.dev/window: Mon-Thu 9-16 Europe/Berlin
    coalmine.dev/step-lengths: 10=26m
  analysis:
    interval: 1m
    threshold: 5
    stepWeights: [10, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
metrics:
  request-success-rate: {during: [{from: 27m30s, to: 1h, is: 95}], otherwise: 99.9}
expect: {phase: Failed, weights: [10, 50, 0], finished: 32m}
