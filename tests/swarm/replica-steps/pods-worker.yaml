life: v1
title: a worker is released by pods, and a sync leaves none running
canary:
  provider: kubernetes
  service: null
  analysis: {interval: 1m, stepWeights: [5, 25, 50]}
world: {replicas: 12}
timeline: [{at: 150s, scale: 12}, {at: 270s, deploy: v2}]
until: 1h
expect:
  promoted: v2
  primaryPods: 12
  canaryPods: 0
  states:
    - {at: 3m30s, canaryPods: 0}
    - {at: 6m30s, canaryPods: 1, primaryPods: 11}
    - {at: 7m30s, canaryPods: 3, primaryPods: 9}
    - {at: 8m30s, canaryPods: 6, primaryPods: 6}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}
