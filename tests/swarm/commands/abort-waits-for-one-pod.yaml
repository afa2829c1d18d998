life: v1
title: an abort while one of twenty pods of the primary is being moved
canary:
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m}
world: {startup: 150s}
timeline:
  - {at: 4m, scale: {primary: 20}}
  - {at: 10m, deploy: v2}
  - {at: 14m10s, pods: {primary: 19}}
  - {at: 14m20s, command: abort}
until: 1h
expect: {states: [{at: 14m35s, canaryWeight: 0}]}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 2
  maxReplicas: 30
