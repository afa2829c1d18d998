life: v1
title: in place, a bad version is rolled back after a slow pre-rollout webhook
seed: 7103070
canary: {provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 2, maxWeight: 30, stepWeight: 10, webhooks: [{name: slow, type: pre-rollout, url: "http://slow/", timeout: 5m}]}}
world: {replicas: 6, startup: 13s}
metrics: {request-success-rate: {versions: {v2: 10}}}
hooks: {slow: {status: 200, takes: 82s}}
timeline:
- {at: 216139ms, deploy: v2}
- {at: 349073ms, during: slow, pods: {canary: down}}
- {at: 431220ms, away: 249s}
until: 1931s
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 80}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
