life: v1
title: both versions fail with few requests before a Secret is rotated
seed: 9100405
canary: {provider: traefik, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 1, maxWeight: 20, stepWeight: 10}}
world: {replicas: 2, startup: 14s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 37779ms, deploy: v2}
- {at: 37779ms, scale: 5}
- {at: 37779ms, metrics: {request-success-rate: {error: starting}}}
- {at: 51287ms, metrics: {request-success-rate: {value: 0, requests: 65}}}
- {at: 62496ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 1237779ms, metrics: {request-success-rate: 100}}
- {at: 2700000ms, deploy: v1}
until: 4200s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: Recreate, rollingUpdate: null}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=30s if-primary-fails=pass}}}
