# Eight of ten pods of the new version crash under traffic, and the operator is restarted. Its autoscaler would be
# content with two.
life: v1
title: a bad release loses its users though the operator was restarted since its pods crashed
canary:
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 72s, scale: 10}
  - {at: 85s, pods: {canary: 2}}
  - {at: 86s, metrics: {request-success-rate: 10}}
  - {at: 87s, restart: true}
until: 2h
expect: {canaryWeight: 0, promoted: v1}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 2
  maxReplicas: 12
