# With a long interval, the deadline comes before the third sync.
life: v1
title: a switch is not rolled back for pods that a sync has stopped
canary:
  provider: istio
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 5m, iterations: 1}
world: {replicas: 4, load: 20, startup: 90s}
timeline:
  - at: 1s
    sync: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 40}}
    pauses: [5s]
  - {at: 10m, deploy: v2}
until: 90m
expect:
  promoted: v2
  never: {phase: Failed}
  event: goes on with the pods that the load brings
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 40}}
