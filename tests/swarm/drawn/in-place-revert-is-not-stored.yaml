life: v1
title: in place, a revert is not stored
seed: 99040
canary: {service: null, provider: kubernetes, progressDeadlineSeconds: 240, analysis: {interval: 60s, threshold: 2, maxWeight: 20, stepWeight: 10, webhooks: [{name: asked, type: confirm-promotion, url: "http://asked/"}]}}
world: {replicas: 12, startup: 2s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 187339ms, deploy: v2}
- {at: 264892ms, during: asked, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 264892ms, during: asked, metrics: {request-success-rate: 10}}
- {at: 367000ms, fail: update Canary, status: 500, times: 3}
- {at: 367000ms, request: 39, command: abort}
- {at: 415343ms, deploy: v1}
- {at: 418265ms, fail: create Event, status: 429, retryAfter: 60s, for: 20m}
- {at: 418265ms, metrics: {request-success-rate: 10}}
- {at: 438343ms, deploy: v2}
until: 1938s
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
