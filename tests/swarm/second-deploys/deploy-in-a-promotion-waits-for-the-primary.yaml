life: v1
title: an ordinary deploy in a promotion keeps healthy pods until others are ready
canary: {provider: kubernetes, progressDeadlineSeconds: 600, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, analysis: {interval: 1m, threshold: 2, stepWeights: [25, 50]}}
world: {replicas: 8, startup: 90s, load: 6}
until: 2200s
expect: {promoted: v3, states: [{at: 720s, serving: {above: 5}}]}
timeline:
- {at: 230s, deploy: v2}
- {at: 646s, deploy: v3}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, behavior: {scaleDown: {stabilizationWindowSeconds: 0}}, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
