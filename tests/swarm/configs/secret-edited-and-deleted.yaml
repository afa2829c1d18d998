life: v1
title: no release is due while the Secret of a failed version is missing
canary: {provider: "istio", progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 2, stepWeights: [25, 50, 75]}}
world: {replicas: 4, startup: 10s}
until: 7000s
expect: {phase: Failed, promoted: v1}
timeline:
- {at: 35s, deploy: v2}
- {at: 36s, metrics: {request-success-rate: 50}}
- {at: 400s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 402s, delete: Secret/db}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
