life: v1
title: a rejected version stays off if the Canary has lost its finalizer
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 100s, replace: true}
  - {at: 100s, delete: true}
until: 4m
expect: {rollout: paused, canaryPods: 0, primaryPods: 5}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
