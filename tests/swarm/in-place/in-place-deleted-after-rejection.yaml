life: v1
title: a rejected version is left paused, and the old one can be scaled
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 80s, delete: true}
  - {at: 90s, scale: 7}
until: 5m
expect:
  rollout: paused
  canaryPods: 0
  primaryPods: 7
  event: rollout resume
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
