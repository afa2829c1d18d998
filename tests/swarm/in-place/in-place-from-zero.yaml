life: v1
title: the old version wakes, although Kubernetes has deleted its ReplicaSet
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 80s, scale: 0}
  - {at: 2m, scale: 3}
until: 3m
expect:
  phase: Failed
  promoted: v1
  rollout: failed
  canaryPods: 0
  event: was gone, and is back
  states:
    - {at: 119s, pods: 0}
    - {at: 122s, primaryPods: 3}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {revisionHistoryLimit: 0}}
