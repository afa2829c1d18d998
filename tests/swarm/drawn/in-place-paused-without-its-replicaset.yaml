life: v1
title: in place, a paused Deployment whose stable ReplicaSet is deleted recovers
seed: 5560235
canary: {service: null, provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 4, maxWeight: 10, stepWeight: 10, webhooks: [{name: judge, type: rollout, url: "http://judge/"}]}}
world: {replicas: 1, startup: 12s, broken: v1}
timeline:
- {at: 1000ms, close: judge}
- {at: 34776ms, delete: Secret/db}
- {at: 38569ms, deploy: v2}
- {at: 64053ms, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {paused: true}}}
- {at: 69242ms, open: judge}
- {at: 361440ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}}
- {at: 442303ms, delete: ReplicaSet/primary}
- {at: 746554ms, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {paused: false}}}
until: 2246s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
