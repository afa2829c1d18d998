life: v1
title: a rejected version stays rejected if another replaces it only for a moment, or in a pause
canary: {provider: kubernetes}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 82291ms, deploy: v1}
  - {at: 82307ms, deploy: v2}
  - {at: 2m, command: pause}
  - {at: 3m, deploy: v3}
  - {at: 4m, deploy: v2}
  - {at: 5m, command: resume}
until: 30m
expect:
  phase: Failed
  promoted: v1
  rollout: failed
  starts: 4 # two at first, one on trial, and one in the rollback
  states:
    - {at: 90s, rollout: failed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
