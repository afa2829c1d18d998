life: v1
title: an autoscaler keeps its pods for five minutes after the load has fallen
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
world: {replicas: 10, load: 7}
timeline:
  - {at: 10m, load: 3}
expect: {states: [{at: 14m30s, primaryPods: 10}, {at: 15m20s, primaryPods: 5}]}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
