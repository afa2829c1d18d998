life: v1
title: bounds that a person gave the primary's autoscaler survive a restart and a smaller raise
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
world: {load: 20}
timeline:
  - {at: 2m, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo-primary}, spec: {maxReplicas: 16}}}
  - {at: 4m, restart: true}
  - {at: 6m, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {maxReplicas: 12}}}
until: 15m
expect: {primaryPods: 16, never: {event: next promotion}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 10}}
