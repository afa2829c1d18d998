life: v1
title: a worker's primary shrinks as soon as the pods of a step are ready
canary:
  provider: kubernetes
  service: null
  analysis: {interval: 1m, stepWeights: [25, 50]}
world: {replicas: 8, startup: 6s}
timeline: [{at: 270s, deploy: v2}]
until: 15m
expect:
  promoted: v2
  primaryPods: 8
  states:
    - {at: 7m3s, canaryPods: 4, primaryPods: 6}
    - {at: 7m10s, canaryWeight: 50, canaryPods: 4, primaryPods: 4}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}
