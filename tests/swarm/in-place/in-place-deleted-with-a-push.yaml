life: v1
title: one upgrade removes the Canary and replaces a rejected version
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 100s, deploy: v3}
  - {at: 100s, delete: true}
until: 4m
expect:
  rollout: done
  applied: v3
  pods: 5
  states:
    - {at: 99s, phase: Failed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
