life: v1
title: the target of the autoscaler is lowered at rest
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50]}}
world: {startup: 10s, load: 12}
timeline:
  - {at: 10m, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 40}}}]}}}
  - {at: 20m, deploy: v2}
until: 45m
expect: {primaryPods: 30, event: metrics of HorizontalPodAutoscaler podinfo will reach, states: [{at: 19m, primaryPods: 15, inSync: Promoted}]}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 40}}
