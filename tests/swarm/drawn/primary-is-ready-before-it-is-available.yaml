life: v1
title: traffic does not wait for the minReadySeconds of a primary that has recovered
until: 2000s
canary: {provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 3, stepWeights: [20, 50]}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
world: {replicas: 10, startup: 60s, load: 7}
expect: {states: [{at: 1000s, canaryWeight: 0}]}
timeline:
- {at: 480s, quota: 12}
- {at: 500s, deploy: v2}
- {at: 983s, pods: {primary: down, canary: down}}
- {at: 986s, pods: {canary: crash}}
- {at: 989s, pods: {canary: down}}
- {at: 998s, pods: {primary: up}}
- {at: 1079s, pods: {canary: up}}
- {at: 1198s, pods: {canary: up}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {minReadySeconds: 30}}
