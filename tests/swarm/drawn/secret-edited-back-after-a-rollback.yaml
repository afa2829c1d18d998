life: v1
title: a Secret is edited during a release, and edited back after its rollback
seed: 7100290
canary: {provider: istio, progressDeadlineSeconds: 420, analysis: {interval: 10s, threshold: 1, maxWeight: 30, stepWeight: 10}}
world: {replicas: 4, startup: 9s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 35135ms, delete: Secret/db}
- {at: 40662ms, deploy: v2}
- {at: 82552ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 795982ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}}
until: 2295s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
