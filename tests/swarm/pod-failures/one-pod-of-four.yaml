# The release before had one pod. Of the new one four are wanted, and three never get ready.
life: v1
title: a version of which one pod of four gets ready is given up in time
canary:
  progressDeadlineSeconds: 120
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
world: {replicas: 1}
timeline:
  - {at: 55s, deploy: v2}
  - at: 5m
    apply:
      apiVersion: autoscaling/v2
      kind: HorizontalPodAutoscaler
      metadata: {name: podinfo}
      spec: {minReplicas: 4}
  - {at: 5m, pods: {canary: 1}}
  - {at: 5m5s, deploy: v3}
until: 1h
expect:
  phase: Failed
  promoted: v2
  states:
    - {at: 4m, phase: Succeeded, promoted: v2}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 1
  maxReplicas: 12
