life: v1
title: both versions fail while the routes are throttled
seed: 9100120
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 3, iterations: 1, match: [{headers: {x-canary: {exact: "yes"}}}], webhooks: [{name: review, type: confirm-promotion, url: "http://review/"}]}}
world: {replicas: 2, startup: 8s, load: 4}
metrics: {request-success-rate: {versions: {v2: 10}}}
hooks: {review: closed}
timeline:
- {at: 201849ms, deploy: v2}
- {at: 267630ms, request: 17, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 267630ms, request: 17, metrics: {request-success-rate: 10}}
- {at: 338201ms, command: approve}
- {at: 369455ms, command: approve}
- {at: 450811ms, metrics: {request-success-rate: {value: 0, requests: 47}}}
- {at: 462082ms, fail: update VirtualService, status: 429, retryAfter: 93m, times: 3}
- {at: 462082ms, metrics: {request-success-rate: 10}}
- {at: 499042ms, command: approve}
- {at: 621000ms, load: 11}
- {at: 630936ms, command: approve}
- {at: 1221000ms, open: review}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: promotion=manual, coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=180s if-primary-fails=pass}}}
