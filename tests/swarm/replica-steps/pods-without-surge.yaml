life: v1
title: with maxSurge 0 the primary gives up its pods first
canary:
  provider: kubernetes
  analysis: {interval: 1m, stepWeights: [5, 25, 50]}
world: {replicas: 12}
timeline: [{at: 270s, deploy: v2}]
until: 1h
expect:
  promoted: v2
  primaryPods: 12
  states:
    - {at: 6m30s, canaryWeight: 8, canaryPods: 1, primaryPods: 11}
    - {at: 7m30s, canaryPods: 2, primaryPods: 10} # maxUnavailable allows one idle pod
    - {at: 8m30s, canaryWeight: 25, canaryPods: 3, primaryPods: 9}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}
