life: v1
title: traffic returns only to a primary that can carry the grown load
canary: {provider: istio, progressDeadlineSeconds: 600, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, analysis: {interval: 1m, threshold: 2, stepWeights: [25, 50]}}
world: {replicas: 8, startup: 120s, load: 6}
until: 2000s
expect: {phase: Succeeded, promoted: v2, states: [{at: 1145s, primaryPods: {above: 10}}]}
timeline:
- {at: 260s, deploy: v2}
- {at: 848s, load: 9}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, behavior: {scaleDown: {stabilizationWindowSeconds: 0}}, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
