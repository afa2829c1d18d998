life: v1
title: an autoscaled primary keeps its pods, and the canary follows it
canary:
  provider: kubernetes
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, stepWeights: [5, 25, 50]}
world: {replicas: 4}
timeline: [{at: 3m, scale: {primary: 12}}, {at: 270s, deploy: v2}]
until: 1h
expect:
  promoted: v2
  canaryPods: 0
  states:
    - {at: 7m30s, canaryWeight: 25, primaryPods: 12}
    - {at: 8m30s, canaryWeight: 50, canaryPods: 12, primaryPods: 12}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 4
  maxReplicas: 30
