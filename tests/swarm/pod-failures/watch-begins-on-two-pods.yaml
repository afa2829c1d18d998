life: v1
title: twenty pods serve, and the watch gives their users to two
canary:
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, stepWeights: [1, 10]}
timeline:
  - {at: 3m, scale: {primary: 20}}
  - {at: 5m, deploy: v2}
until: 1h
expect: {states: [{at: 8m30s, canaryPods: {above: 10}}]}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/watch: "10m"}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 2
  maxReplicas: 30
