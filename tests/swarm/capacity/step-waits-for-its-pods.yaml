# Twenty pods serve. The canary starts with two, and new ones take longer than an interval.
life: v1
title: a step waits until the canary has the pods for it
canary:
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, stepWeights: [10, 50]}
world: {startup: 150s}
timeline:
  - {at: 4m, scale: {primary: 20}}
  - {at: 10m, deploy: v2}
until: 2h
expect:
  promoted: v2
  states: [{at: 15m30s, canaryWeight: 10, canaryPods: 10}, {at: 17m30s, canaryWeight: 50}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 2
  maxReplicas: 30
