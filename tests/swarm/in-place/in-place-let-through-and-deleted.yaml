# The refusal leaves what a crash would: the Deployment's mark names v2, and podinfo-stable has v1.
life: v1
title: a version that was let through survives a crash, a push and the loss of its ReplicaSet
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v3: 10}}}
timeline:
  - {at: 30s, fail: update PodTemplate/podinfo-stable, for: 50s}
  - {at: 35s, deploy: v2}
  - {at: 37s, guard: bypass}
  - {at: 70s, away: 30s}
  - {at: 85s, deploy: v3}
  - {at: 90s, delete: ReplicaSet/primary}
until: 4m
expect:
  phase: Failed
  promoted: v2
  primaryPods: 5
  canaryPods: 0
  states:
    - {at: 95s, pods: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
