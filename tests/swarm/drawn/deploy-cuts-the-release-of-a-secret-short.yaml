life: v1
title: a revert releases a Secret whose release a deploy has cut short
seed: 7106875
canary: {provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 1, maxWeight: 10, stepWeight: 10, webhooks: [{name: slow, type: confirm-traffic-increase, url: "http://slow/", timeout: 5m}]}}
world: {replicas: 4, startup: 7s}
metrics: {request-success-rate: {versions: {v2: 10}}}
hooks: {slow: {status: 200, takes: 9s}}
timeline:
- {at: 24456ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 39842ms, deploy: v2}
- {at: 2700000ms, deploy: v1}
until: 4200s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
