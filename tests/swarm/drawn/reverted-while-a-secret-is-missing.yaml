life: v1
title: reverted while a secret is missing
seed: 16001086
canary: {provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 3, iterations: 2, webhooks: [{name: slow, type: pre-rollout, url: "http://slow/", timeout: 5m}]}}
world: {replicas: 10, startup: 15s}
metrics: {request-success-rate: {versions: {v2: 10}}}
hooks: {slow: {status: 200, takes: 11s}}
timeline:
- {at: 13466ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 33166ms, delete: Secret/db}
- {at: 34746ms, deploy: v2}
- {at: 75669ms, request: 11, restart: true}
- {at: 79722ms, during: slow, pods: {canary: down}}
- {at: 2700000ms, deploy: v1}
until: 4200s
expect: {phase: Failed, inSync: Reverted}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
