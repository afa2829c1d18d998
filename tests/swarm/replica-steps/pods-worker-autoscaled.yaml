life: v1
title: the autoscaler of a worker adds no pods to a step
canary:
  provider: kubernetes
  service: null
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, stepWeights: [5, 25, 50]}
world: {replicas: 4}
timeline: [{at: 3m, scale: {primary: 12}}, {at: 270s, deploy: v2}]
until: 1h
expect:
  promoted: v2
  states: [{at: 6m50s, canaryPods: 1}, {at: 7m50s, canaryPods: 4}]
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
