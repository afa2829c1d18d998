life: v1
title: a newer push begins without users
canary:
  provider: kubernetes
  analysis: {interval: 1m, stepWeights: [5, 25, 50]}
world: {replicas: 20}
timeline: [{at: 270s, deploy: v2}, {at: 7m10s, deploy: v3}]
until: 1h
expect:
  promoted: v3
  primaryPods: 20
  states: [{at: 7m5s, canaryWeight: 25}, {at: 7m40s, canaryWeight: 0, primaryPods: 20}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}
