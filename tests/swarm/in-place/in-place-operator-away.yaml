life: v1
title: without the operator a push waits, and scaling and a revert work
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 56s, away: 3m}
  - {at: 60s, scale: 8}
  - {at: 80s, deploy: v1}
  - {at: 2m, deploy: v3}
  - {at: 150s, scale: 4}
until: 5m
expect:
  phase: Succeeded
  promoted: v3
  never: {promoted: v2}
  states:
    - {at: 79s, canaryPods: 2, primaryPods: 6}
    - {at: 119s, pods: 8, rollout: done}
    - {at: 230s, canaryPods: 0, primaryPods: 4, rollout: waiting}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
