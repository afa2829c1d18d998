life: v1
title: a scanner's 404s reach both versions, and cost no release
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
  - {at: 1m, metrics: {request-4xx-rate: 80}}
  - {at: 5m, deploy: v2}
until: 30m
expect: {promoted: v2}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: podinfo
  annotations:
    coalmine.dev/series: contour
    coalmine.dev/judge.request-success-rate: threshold gather=100
    coalmine.dev/judge.request-4xx-rate: threshold gather=100
