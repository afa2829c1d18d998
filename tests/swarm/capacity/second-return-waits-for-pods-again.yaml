life: v1
title: users wait for the primary's pods again when a release has replaced the one that waited in vain
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]}}
world: {replicas: 4, startup: 2m, load: 3}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 13m40s, deploy: v3}
  - {at: 20m1s, deploy: v4}
until: 22m
expect: {canaryWeight: 0, states: [{at: 20m, canaryWeight: 50}]}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 20}}
