life: v1
title: primaryScalerReplicas limits what an edit of the autoscaler gives the primary
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo, primaryScalerReplicas: {maxReplicas: 5}}}
world: {load: 1}
timeline:
  - {at: 2m, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {minReplicas: 8, maxReplicas: 20}}}
until: 10m
expect: {primaryPods: 5}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 10}}
