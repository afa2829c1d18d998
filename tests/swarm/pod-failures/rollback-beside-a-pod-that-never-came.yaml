# Both autoscalers ask for two pods. One pod has served all users since before the release.
life: v1
title: a rollback does not wait for a pod that the primary has always lacked
canary:
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 10s, threshold: 2, iterations: 3, match: [{headers: {x-canary: {exact: "yes"}}}]}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 1m, pods: {primary: 1}}
  - {at: 25m5s, deploy: v2}
expect:
  states: [{at: 25m35s, canaryWeight: 100}, {at: 25m50s, canaryWeight: 0}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 2
  maxReplicas: 30
