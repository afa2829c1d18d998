life: v1
title: a worker that keeps crashing is rolled back
canary:
  provider: kubernetes
  service: null
  analysis: {interval: 1m, stepWeights: [5, 25, 50]}
world: {replicas: 12}
timeline: [{at: 270s, deploy: v2}, {at: 6m20s, pods: {canary: crash}}, {at: 8m20s, pods: {canary: crash}}]
until: 1h
expect: {phase: Failed, promoted: v1, primaryPods: 12, canaryPods: 0}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}
