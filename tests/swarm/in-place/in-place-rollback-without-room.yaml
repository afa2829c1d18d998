life: v1
title: rejected pods go within a minute, although the old ones do not return
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, pods: {primary: 3}}
  - {at: 56s, command: abort}
until: 3m
expect:
  phase: Failed
  promoted: v1
  rollout: failed
  canaryPods: 0
  states:
    - {at: 100s, canaryPods: 2, primaryPods: 5}
    - {at: 116s, canaryPods: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
