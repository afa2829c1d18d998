life: v1
title: traffic returns in parts after its load has grown
seed: 7100531
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: contour, progressDeadlineSeconds: 480, analysis: {interval: 60s, threshold: 1, maxWeight: 30, stepWeight: 10, webhooks: [{name: review, type: confirm-promotion, url: "http://review/"}]}}
world: {replicas: 2, startup: 5s, load: 3}
hooks: {review: closed}
timeline:
- {at: 209612ms, deploy: v2}
- {at: 629000ms, load: 13}
- {at: 867311ms, deploy: v4}
- {at: 1229000ms, open: review}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo}, spec: {analysis: {maxWeight: 50, stepWeight: 25}}}
