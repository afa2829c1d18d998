life: v1
title: a deleted Canary leaves an ordinary Deployment
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 30s, delete: true}
  - {at: 35s, deploy: v2}
until: 4m
expect:
  applied: v2
  rollout: done
  starts: 10
  states:
    - {at: 34s, starts: 5, rollout: done}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
