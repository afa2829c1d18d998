life: v1
title: in place, a bad worker is rolled back after a slow pre-rollout webhook
seed: 5560118
canary: {service: null, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 4, maxWeight: 20, stepWeight: 10, webhooks: [{name: slow, type: pre-rollout, url: "http://slow/", timeout: 5m}]}}
world: {replicas: 12, startup: 9s, load: 5}
metrics: {request-success-rate: {versions: {v2: 10}}}
hooks: {slow: {status: 200, takes: 68s}}
timeline:
- {at: 186857ms, load: 1}
- {at: 218028ms, deploy: v2}
- {at: 235463ms, command: approve}
- {at: 303905ms, command: approve}
- {at: 328350ms, command: approve}
- {at: 376256ms, command: approve}
- {at: 1280855ms, load: 8}
- {at: 1394923ms, load: 7}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/step-lengths: promotion=manual}}}
