# Eighteen pods of the primary serve. All users go to the new version, and the autoscaler sends the idle pods home.
# Then everybody is led back.
life: v1
title: when all users are led back, the primary has pods for them
canary:
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {iterations: 3}
world: {replicas: 18}
timeline:
  - {at: 30s, scale: {primary: 18}}
  - {at: 55s, deploy: v2}
  - {at: 61s, scale: 18}
  - {at: 1m45s, scale: {primary: 2}}
until: 10m
expect:
  promoted: v2
  states:
    - {at: 1m44s, canaryWeight: 100, canaryPods: 18}
    - {at: 3m15s, primaryWeight: 100, primaryPods: {above: 17}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 2
  maxReplicas: 30
