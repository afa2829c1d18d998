life: v1
title: a version that answers only 404 is rolled back
canary:
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [20, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}}
      - {name: request-duration, thresholdRange: {max: 500}}
      - {name: request-4xx-rate, thresholdRange: {max: 30}}
world: {replicas: 2}
timeline:
  - {at: 1m, metrics: {request-4xx-rate: {versions: {v2: 100}}}}
  - {at: 5m, deploy: v2}
until: 30m
expect: {promoted: v1}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: podinfo
  annotations:
    coalmine.dev/series: http_seconds_count status=code
    coalmine.dev/judge.request-success-rate: threshold gather=100
    coalmine.dev/judge.request-4xx-rate: threshold gather=100
