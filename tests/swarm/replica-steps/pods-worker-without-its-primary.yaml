life: v1
title: a worker's new pods stop while its primary cannot be written
canary:
  provider: kubernetes
  service: null
  analysis: {interval: 1m, stepWeights: [25, 50]}
world: {replicas: 8}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 330s, fail: update Deployment/podinfo-primary, status: 403, for: 9m}
until: 1h
expect:
  promoted: v2
  event: gets no pods while podinfo-primary cannot be written
  states:
    - {at: 5m20s, canaryPods: 2}
    - {at: 6m30s, canaryPods: 0}
    - {at: 13m30s, canaryPods: 0, primaryPods: 8}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}
