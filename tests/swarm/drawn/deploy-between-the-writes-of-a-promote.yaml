life: v1
title: a deploy comes between the writes of a person's promote, at a closed gate
seed: 9100291
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 360, analysis: {interval: 60s, threshold: 4, iterations: 4, match: [{headers: {x-canary: {exact: "yes"}}}], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}, {name: request-duration, interval: 1m, thresholdRange: {max: 500}}], webhooks: [{name: review, type: confirm-promotion, url: "http://review/"}]}}
world: {replicas: 4, startup: 8s, load: 5}
metrics: {request-duration: {versions: {v2: 900}}}
hooks: {review: closed}
timeline:
- {at: 228692ms, delete: Secret/db}
- {at: 231299ms, deploy: v2}
- {at: 288525ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 399562ms, command: promote}
- {at: 399567ms, request: 18, deploy: v5}
- {at: 651000ms, load: 16}
- {at: 1251000ms, open: review}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
