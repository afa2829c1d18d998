life: v1
title: one write moves all users, and one moves them back to the old pods
canary:
  provider: kubernetes
  analysis: {interval: 1m, iterations: 3}
world: {replicas: 4}
timeline: [{at: 270s, deploy: v2}, {at: 11m30s, metrics: {request-success-rate: 10}}]
until: 1h
expect:
  phase: Failed
  promoted: v1
  states:
    - {at: 8m30s, canaryWeight: 0, canaryPods: 4}
    - {at: 9m30s, canaryWeight: 100, primaryPods: 4}
    - {at: 12m2s, canaryWeight: 0, primaryPods: 4, canaryPods: 4}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/watch: 5m}}
