life: v1
title: a lowered maximum waits for the next promotion, and an Event says so
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
world: {load: 12}
timeline:
  - {at: 5m, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {maxReplicas: 6}}}
  - {at: 15m, deploy: v2}
until: 30m
expect:
  promoted: v2
  primaryPods: 6
  states: [{at: 14m, primaryPods: 10, event: maxReplicas 6 will reach podinfo-primary.test with the next promotion}]
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 10}}
