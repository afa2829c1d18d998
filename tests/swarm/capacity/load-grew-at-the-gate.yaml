# The release begins on 5 pods. While it waits for approval, lower goals of the autoscalers make each side need 10.
life: v1
title: users return to as many pods as serve them now
canary:
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis:
    interval: 1m
    stepWeights: [25, 50]
    webhooks: [{name: gate, type: confirm-promotion, url: "http://gate/"}]
world: {load: 4, startup: 20s}
hooks: {gate: closed}
timeline:
  - {at: 10m, deploy: v2}
  - {at: 25m, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 20}}}]}}}
  - {at: 25m, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo-primary}, spec: {metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 20}}}]}}}
  - {at: 40m, open: gate}
until: 1h
expect:
  promoted: v2
  states:
    - {at: 39m, primaryPods: 10, canaryPods: 10}
    - {at: 41m10s, canaryWeight: 50, primaryPods: 20}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 40}}
