life: v1
title: an HPA with fewer pods than production shrinks it neither at once nor by a promotion
canary: {analysis: {interval: 1m}}
world: {replicas: 10, load: 8, startup: 20s}
timeline:
- at: 5m
  apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: cpu}, spec: {minReplicas: 2, maxReplicas: 8,
    scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo},
    metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]}}
- {at: 10m, deploy: v2}
- {at: 30m, deploy: v3}
until: 1h
expect: {promoted: v3, serving: 10, event: more pods than its maxReplicas}
