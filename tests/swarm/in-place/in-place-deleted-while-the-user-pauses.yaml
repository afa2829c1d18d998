life: v1
title: no push ends a pause that the user has set
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 90s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {paused: true}}}
  - {at: 100s, delete: true}
  - {at: 2m, deploy: v3}
until: 4m
expect: {rollout: paused, pods: 5, starts: 7, event: It was paused before}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
