life: v1
title: a worker's failed pods stop although its primary cannot be written
canary:
  provider: kubernetes
  service: null
  analysis: {interval: 1m, stepWeights: [25, 50]}
world: {replicas: 8}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 7m30s, fail: update Deployment/podinfo-primary, status: 403, for: 15m}
until: 1h
expect:
  phase: Failed
  primaryPods: 8
  states:
    - {at: 7m20s, canaryPods: 2}
    - {at: 10m30s, canaryPods: 0}
    - {at: 21m30s, canaryPods: 0}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}
