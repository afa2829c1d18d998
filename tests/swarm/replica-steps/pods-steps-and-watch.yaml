life: v1
title: steps by pods end in a watch with all users
canary:
  provider: kubernetes
  analysis: {interval: 1m, stepWeights: [5, 25, 50]}
world: {replicas: 20}
timeline: [{at: 270s, deploy: v2}]
until: 1h
expect:
  promoted: v2
  primaryPods: 20
  canaryWeight: 0
  states: [{at: 11m, canaryWeight: 100, canaryPods: 20, primaryPods: 20}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/watch: 5m}}
