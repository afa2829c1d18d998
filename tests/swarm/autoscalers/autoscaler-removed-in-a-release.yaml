life: v1
title: production does not shrink to the number that an autoscaler gave the canary
canary:
  provider: istio
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]}
world: {replicas: 4, load: 10, startup: 12s}
timeline:
  - {at: 10m, deploy: v2}
  - {at: 12m30s, edit: {autoscalerRef: null}}
  - {at: 12m30s, delete: HorizontalPodAutoscaler/podinfo}
  - {at: 25m, deploy: v3}
until: 40m
expect: {phase: Succeeded, primaryPods: 10}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 2
  maxReplicas: 20
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 100}}}]
