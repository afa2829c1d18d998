# Each sync gives the autoscaler its bounds back, and it starts ten pods of a version that nobody has checked.
life: v1
title: a worker whose autoscaler is freed again and again is still judged
canary:
  provider: kubernetes
  service: null
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, stepWeights: [10, 30, 50]}
world: {replicas: 10, startup: 10s}
metrics: {request-success-rate: {versions: {v2: 50, default: 100}}}
timeline:
  - at: 1s
    sync: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 10, maxReplicas: 40}}
    pauses: [2s]
  - {at: 150s, deploy: v2}
until: 20m
expect:
  phase: Failed
  canaryPods: 0
  event: >-
    keeps undoing /spec/minReplicas and /spec/maxReplicas of HorizontalPodAutoscaler podinfo.test. Pods start and stop each time that the operator
    sets it again. To end this, list /spec/minReplicas and /spec/maxReplicas in ignoreDifferences of the Application
  states: [{at: 8m, phase: Failed}]
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 10, maxReplicas: 40}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
