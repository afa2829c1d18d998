life: v1
title: load grows twice in a promotion
seed: 16000627
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 60, analysis: {interval: 20s, threshold: 5, maxWeight: 10, stepWeight: 10}}
world: {replicas: 3, startup: 14s, load: 3}
timeline:
- {at: 70245ms, deploy: v2}
- {at: 147833ms, load: 11}
- {at: 163546ms, load: 14}
- {at: 401394ms, deploy: v4}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
