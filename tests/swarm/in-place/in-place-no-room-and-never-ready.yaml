life: v1
title: a version that does not get ready in the freed room fails, and the old pods return
canary: {provider: kubernetes, progressDeadlineSeconds: 180}
world: {replicas: 4, startup: 3s}
timeline:
  - {at: 30s, quota: 4}
  - {at: 35s, deploy: v2}
  - {at: 36s, pods: {canary: down}}
until: 8m
expect:
  phase: Failed
  serving: 4
  states:
    - {at: 150s, primaryPods: 3}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 1}}}}
