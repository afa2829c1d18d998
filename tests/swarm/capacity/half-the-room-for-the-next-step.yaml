life: v1
title: after the deadline, half of the pods are enough for a step
canary:
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, stepWeights: [10, 50]}
timeline:
  - {at: 3m, scale: {primary: 20}}
  - {at: 5m, deploy: v2}
  - {at: 5m, pods: {canary: 6}}
until: 2h
expect: {promoted: v2, canaryWeight: 0, states: [{at: 15m, canaryWeight: 10}]}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 2
  maxReplicas: 30
