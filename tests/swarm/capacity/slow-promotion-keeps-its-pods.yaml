# The operator's side of scenarios/strategies/capacity-for-a-slow-promotion.yaml, 30 minutes later.
life: v1
title: the primary keeps the pods that a promotion waits for
canary:
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 5m, stepWeights: [50, 60, 70]}
world: {load: 9, startup: 2m}
timeline:
  - {at: 30m, deploy: v2}
until: 70m
expect:
  promoted: v2
  states:
    - {at: 36m, canaryWeight: 50}
    - {at: 59m, phase: Promoting, canaryWeight: 70}
    - {at: 61m, canaryWeight: 0}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 3, maxReplicas: 30}}
