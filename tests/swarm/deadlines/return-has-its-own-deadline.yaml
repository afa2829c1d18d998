# The primary's update uses the deadline up. The 15 pods for the returning users are ready at 18m30s.
life: v1
title: the return after a promotion has a deadline of its own
canary:
  progressDeadlineSeconds: 60
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, threshold: 5, stepWeight: 10, maxWeight: 50}
world: {load: 12, startup: 30s}
timeline:
  - {at: 10m, deploy: v2}
  - {at: 18m15s, restart: true}
until: 40m
expect: {promoted: v2, states: [{at: 18m25s, canaryWeight: 50}]}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30}}
