life: v1
title: an HPA that the operator has not seen yet does not make the promotion shrink production
canary: {analysis: {interval: 1m}}
world: {replicas: 10, load: 8, startup: 20s}
timeline:
- {at: 5m, fail: read HorizontalPodAutoscaler, for: 26m}
- {at: 6m, restart: {}}
- at: 10m
  apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: cpu}, spec: {minReplicas: 2, maxReplicas: 20,
    scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo},
    metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]}}
- {at: 10m, deploy: v2}
until: 50m
expect: {promoted: v2, states: [{at: 1890s, primaryPods: 10}, {at: 1950s, primaryPods: 10}]}
