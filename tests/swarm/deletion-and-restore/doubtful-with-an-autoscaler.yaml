life: v1
title: an autoscaled primary takes the whole load back from a version at a gate
canary:
  provider: istio
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {stepWeights: [40, 80], webhooks: [{name: gate, type: confirm-promotion, url: "http://gate.test/"}]}
hooks: {gate: 403}
world: {replicas: 10, load: 8, startup: 20s}
timeline:
  - {at: 3m, deploy: v2}
  - {at: 25m, delete: true}
until: 45m
expect: {promoted: v1, serving: {above: 9}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 20, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]}}
