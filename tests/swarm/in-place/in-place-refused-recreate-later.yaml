life: v1
title: a push with the strategy Recreate is refused, and stops no pod
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 35s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: Recreate, rollingUpdate: null}}}}
  - {at: 35s, deploy: v2}
until: 2m
expect:
  promoted: v1
  primaryPods: 5
  starts: 5
  rollout: failed
  event: its strategy is Recreate
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
