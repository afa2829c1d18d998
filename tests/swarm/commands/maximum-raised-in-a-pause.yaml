life: v1
title: all is paused in an incident, and the maximum is raised
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50]}}
world: {startup: 10s, load: 12}
timeline:
  - {at: 4m, command: pause}
  - {at: 10m, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {maxReplicas: 20}}}
until: 30m
expect: {primaryPods: 15}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 6}}
