life: v1
title: a refused copy of an unnamed HPA alerts, blocks no release, and arrives later
canary: {analysis: {interval: 1m}}
world: {replicas: 10, load: 8, startup: 20s}
timeline:
- {at: 1m, fail: create HorizontalPodAutoscaler, status: 403, for: 35m}
- at: 10m
  apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: cpu}, spec: {minReplicas: 2, maxReplicas: 20,
    scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo},
    metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]}}
- {at: 15m, deploy: v2}
- {at: 45m, load: 14}
until: 1h
expect: {serving: {above: 14}, event: the copy of HorizontalPodAutoscaler cpu is refused, states: [{at: 35m, promoted: v2, serving: 10}]}
