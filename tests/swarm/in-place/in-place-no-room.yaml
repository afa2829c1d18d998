life: v1
title: under a full quota, a release uses maxUnavailable after a minute
canary: {provider: kubernetes}
world: {replicas: 4, startup: 3s}
timeline:
  - {at: 30s, quota: 4}
  - {at: 35s, deploy: v2}
until: 8m
expect:
  phase: Succeeded
  promoted: v2
  serving: 4
  states:
    - {at: 90s, serving: 4, primaryPods: 4}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 1}}}}
