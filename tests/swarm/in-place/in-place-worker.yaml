life: v1
title: a rejected worker stops at once, and its fix is promoted
canary: {provider: kubernetes, service: null}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 90s, deploy: v3}
until: 3m
expect:
  phase: Succeeded
  promoted: v3
  never: {promoted: v2}
  states:
    - {at: 59s, canaryPods: 1}
    - {at: 62s, canaryPods: 0, primaryPods: 5, rollout: failed}
    - {at: 92s, canaryPods: 1, rollout: waiting}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
