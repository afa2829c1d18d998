life: v1
title: a rollback gives the primary all of its pods back
canary:
  provider: kubernetes
  analysis: {interval: 1m, stepWeights: [5, 25, 50]}
world: {replicas: 20}
timeline: [{at: 270s, deploy: v2}, {at: 8m10s, metrics: {request-success-rate: 10}}]
until: 1h
expect:
  phase: Failed
  promoted: v1
  primaryPods: 20
  canaryPods: 0
  canaryWeight: 0
  states: [{at: 8m30s, canaryWeight: 50, primaryPods: 10}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}
