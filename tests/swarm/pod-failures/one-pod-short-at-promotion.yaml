# Users do not leave nineteen ready pods for two.
life: v1
title: the cluster has room for 19 of the 20 pods of the primary
canary:
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m}
timeline:
  - {at: 3m, scale: {primary: 20}}
  - {at: 5m, deploy: v2}
  - {at: 6m, pods: {primary: 19}}
  - {at: 40m, pods: {primary: up}}
until: 3h
expect: {canaryWeight: 0, never: {canaryWeight: 100}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 2
  maxReplicas: 30
