life: v1
title: pods that a sync adds get no users
canary:
  provider: kubernetes
  analysis: {interval: 1m, stepWeights: [5, 25, 50]}
world: {replicas: 20}
timeline: [{at: 270s, deploy: v2}, {at: 6m10s, scale: 20}, {at: 6m15s, command: pause}, {at: 20m, command: resume}]
until: 1h
expect:
  promoted: v2
  primaryPods: 20
  states: [{at: 15m, canaryWeight: 5, canaryPods: 20}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}
