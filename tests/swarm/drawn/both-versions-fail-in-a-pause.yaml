life: v1
title: both versions fail during a pause and a restart
seed: 9100219
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 540, analysis: {interval: 10s, threshold: 5, iterations: 3, match: [{headers: {x-canary: {exact: "yes"}}}], webhooks: [{name: review, type: confirm-promotion, url: "http://review/"}]}}
world: {replicas: 2, startup: 9s, load: 6}
hooks: {review: closed}
timeline:
- {at: 33966ms, deploy: v2}
- {at: 45739ms, pods: {canary: 2}}
- {at: 74407ms, metrics: {request-success-rate: 10}}
- {at: 98559ms, command: pause}
- {at: 109521ms, replace: true}
- {at: 203187ms, restart: true}
- {at: 453000ms, load: 10}
- {at: 498559ms, command: resume}
- {at: 1053000ms, open: review}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=30s if-primary-fails=pass}}}
