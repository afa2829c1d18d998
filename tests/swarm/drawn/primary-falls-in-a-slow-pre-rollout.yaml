life: v1
title: traffic leaves a primary that falls during a slow pre-rollout webhook
seed: 1100
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 20s, threshold: 3, maxWeight: 30, stepWeight: 10, webhooks: [{name: slow, type: pre-rollout, url: "http://slow/", timeout: 5m}]}}
world: {replicas: 2, startup: 10s, load: 5}
metrics: {request-success-rate: {versions: {v2: 10}}}
hooks: {slow: {status: 200, takes: 13s}}
timeline:
- {at: 14475ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 74652ms, deploy: v2}
- {at: 163337ms, pods: {canary: down}}
- {at: 202161ms, during: slow, pods: {primary: down}}
- {at: 266917ms, pods: {canary: up}}
- {at: 1103424ms, load: 8}
- {at: 1500000ms, deploy: v9}
- {at: 2700000ms, deploy: v1}
until: 4200s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/window: 'Thu 0:02-23'}}}
