life: v1
title: the primary keeps its pods from the start of the bake time
canary: {provider: istio, progressDeadlineSeconds: 600, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, analysis: {interval: 1m, threshold: 2, stepWeights: [25, 50]}}
world: {replicas: 8, startup: 90s, load: 6}
until: 1200s
expect: {phase: Failed, states: [{at: 630s, primaryPods: {above: 6}}, {at: 730s, serving: {above: 5}}]}
timeline:
- {at: 230s, deploy: v2}
- {at: 620s, metrics: {request-success-rate: 50}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, behavior: {scaleDown: {stabilizationWindowSeconds: 0}}, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/watch: 5m}}}
