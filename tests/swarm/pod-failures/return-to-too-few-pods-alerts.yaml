life: v1
title: users who return to too few pods after the deadline are announced
canary:
  progressDeadlineSeconds: 60
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, threshold: 5, stepWeight: 10, maxWeight: 50}
world: {load: 12, startup: 30s}
timeline:
  - {at: 10m, deploy: v2}
  - {at: 16m30s, pods: {primary: 9}}
until: 40m
expect: {promoted: v2, canaryWeight: 0, event: has waited}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30}}
