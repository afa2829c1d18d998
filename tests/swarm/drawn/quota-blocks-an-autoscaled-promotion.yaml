life: v1
title: after a bake time, an autoscaled canary makes room for the primary
until: 2000s
canary: {provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 30s, threshold: 3, stepWeights: [20, 50]}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
world: {replicas: 3, startup: 120s, load: 2}
expect: {phase: Succeeded, promoted: v2, never: {phase: Failed}}
timeline:
- {at: 480s, quota: 6}
- {at: 500s, deploy: v2}
- {at: 576s, pods: {canary: down}}
- {at: 596s, pods: {canary: up}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/watch: 5m}}}
