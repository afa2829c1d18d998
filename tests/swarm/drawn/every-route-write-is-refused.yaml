life: v1
title: every route write is refused
seed: 15001042
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 180, analysis: {interval: 10s, threshold: 3, maxWeight: 20, stepWeight: 10, webhooks: [{name: judge, type: pre-rollout, url: "http://judge/"}, {name: review, type: confirm-promotion, url: "http://review/"}]}}
world: {replicas: 3, startup: 4s, load: 6, broken: v1}
hooks: {review: closed}
timeline:
- {at: 1000ms, close: judge}
- {at: 36000ms, scale: {primary: 15}}
- {at: 40010ms, deploy: v2}
- {at: 40999ms, scale: 1}
- {at: 59598ms, fail: update VirtualService, holds: 15 s, status: 422}
- {at: 59598ms, edit: {service: {timeout: 15 s}}}
- {at: 70355ms, metrics: {request-success-rate: 10}}
- {at: 382487ms, deploy: v4}
- {at: 460000ms, load: 16}
- {at: 1060000ms, open: review}
- {at: 1500000ms, deploy: v9}
- {at: 3702577ms, pods: {primary: down}}
- {at: 3780590ms, deploy: v11}
until: 5280s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: Recreate, rollingUpdate: null}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/window: 'Thu 0-1'}}}
