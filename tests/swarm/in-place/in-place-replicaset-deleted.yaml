life: v1
title: a deleted stable ReplicaSet comes back during a release
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 45s, delete: ReplicaSet/primary}
until: 2m
expect:
  phase: Failed
  promoted: v1
  rollout: failed
  canaryPods: 0
  primaryPods: 5
  states:
    - {at: 47s, primaryPods: 4, canaryPods: 1}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
