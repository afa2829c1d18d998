life: v1
title: without replicas, no step's number is taken for the manifest's
canary:
  provider: kubernetes
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]}
world: {replicas: 4, load: 4, startup: 12s}
timeline:
  - {at: 10m, edit: {autoscalerRef: null}}
  - {at: 10m, delete: HorizontalPodAutoscaler/podinfo}
  - {at: 10m, deploy: v2}
until: 40m
expect: {phase: Succeeded, serving: 4, primaryPods: 4}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 2
  maxReplicas: 20
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 100}}}]
