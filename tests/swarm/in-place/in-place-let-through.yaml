life: v1
title: one command lets a push through, and the next one is judged again
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v3: 10}}}
timeline:
  - {at: 30s, away: 1m}
  - {at: 35s, deploy: v2}
  - {at: 50s, guard: bypass}
  - {at: 2m, deploy: v3}
until: 3m
expect:
  phase: Failed
  promoted: v2
  rollout: failed
  canaryPods: 0
  states:
    - {at: 49s, canaryPods: 0}
    - {at: 80s, rollout: done}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
