life: v1
title: traffic returns to the pods that its load needs
seed: 5510317
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 4, maxWeight: 20, stepWeight: 10, webhooks: [{name: slow, type: pre-rollout, url: "http://slow/", timeout: 5m}]}}
world: {replicas: 1, startup: 103s, load: 6}
hooks: {slow: {status: 200, takes: 48s}}
timeline:
- {at: 214118ms, deploy: v2}
- {at: 507551ms, note: the syncs end}
- {at: 507551ms, sync: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {minReplicas: 2, maxReplicas: 30}}, by: helm, until: 507551ms}
- {at: 863120ms, deploy: v4}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: 10=120s}}}
