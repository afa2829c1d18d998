life: v1
title: a version that is deployed to a suspended worker takes no jobs
canary:
  provider: kubernetes
  service: null
  analysis:
    stepWeights: [25, 50]
    interval: 30s
    threshold: 2
    metrics: [{name: request-success-rate, interval: 30s, thresholdRange: {min: 99}}]
world: {replicas: 4, startup: 5s}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 100s, suspend: true}
  - {at: 110s, deploy: v3}
  - {at: 400s, suspend: false}
until: 700s
expect:
  promoted: v3
  states: [{at: 390s, canaryPods: 0, primaryPods: 4}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: podinfo
  annotations: {coalmine.dev/weight-by: pods}
