life: v1
title: an HPA that comes after the Canary scales production, and the promotion shrinks nothing
canary: {analysis: {interval: 1m}}
world: {replicas: 10, load: 8, startup: 20s}
timeline:
- at: 10m
  apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: cpu}, spec: {minReplicas: 2, maxReplicas: 20,
    scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo},
    metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]}}
- {at: 10m, deploy: v2}
- {at: 45m, load: 14}
until: 1h
expect: {promoted: v2, serving: {above: 14}, states: [{at: 30m, serving: {above: 8}}]}
