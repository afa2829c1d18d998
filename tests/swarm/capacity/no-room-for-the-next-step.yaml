life: v1
title: a canary that never gets half of the pods for its step is rolled back
canary:
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, stepWeights: [10, 50]}
timeline:
  - {at: 3m, scale: {primary: 20}}
  - {at: 5m, deploy: v2}
  - {at: 5m, pods: {canary: 3}}
until: 2h
expect: {phase: Failed, promoted: v1, never: {canaryWeight: 50}, event: needs 10 for 50% of the users}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 2
  maxReplicas: 30
