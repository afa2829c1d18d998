life: v1
title: users return to as many pods as a lowered maximum allows
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: traefik, progressDeadlineSeconds: 420, analysis: {interval: 10s, threshold: 2, maxWeight: 30, stepWeight: 10, webhooks: [{name: office, type: confirm-promotion, url: "http://office/"}]}}
world: {replicas: 3, startup: 2s, load: 5}
timeline:
- {at: 457000ms, load: 12}
- {at: 1291590ms, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {minReplicas: 6, maxReplicas: 13}}}
- {at: 1500000ms, deploy: v9}
expect: {phase: Succeeded, primaryPods: 13}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
