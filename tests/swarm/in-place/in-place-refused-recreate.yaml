life: v1
title: the strategy Recreate is refused before the takeover
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 35s, deploy: v2}
until: 1m
expect:
  promoted: ''
  rollout: done
  inSync: Refused
  starts: 10
  event: its strategy is Recreate
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: Recreate, rollingUpdate: null}}}
