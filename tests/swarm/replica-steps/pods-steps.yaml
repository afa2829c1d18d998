life: v1
title: each step gives the new version its share of the pods
canary:
  provider: kubernetes
  analysis: {interval: 1m, stepWeights: [5, 25, 50]}
world: {replicas: 20}
timeline: [{at: 270s, deploy: v2}, {at: 7m20s, restart: true}]
until: 1h
expect:
  promoted: v2
  primaryPods: 20
  canaryPods: 0
  states:
    - {at: 5m30s, canaryWeight: 0, canaryPods: 1}
    - {at: 6m30s, canaryWeight: 5, primaryPods: 19}
    - {at: 7m15s, canaryWeight: 25, primaryPods: 15}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}
