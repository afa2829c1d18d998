# Version 2 fails three requests in a hundred. The canary sees it at 20 %, and the rollout turns back
# at the second failed check.
title: a bad release is rolled back
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 50
    stepWeight: 10
    metrics:
      - name: request-success-rate
        thresholdRange: {min: 99}
        interval: 1m
      - name: request-duration
        thresholdRange: {max: 500}
        interval: 1m
timeline:
  - at: 0s
    deploy: v2
metrics:
  request-success-rate: 100x2 97x20
  request-duration: 180
expect:
  phase: Failed
  finished: 4m
  weights: [10, 20, 0]
  alerts:
    - New revision detected, progressing canary analysis.
    - Failed checks threshold reached 2
  never:
    canaryWeight: {above: 20}
