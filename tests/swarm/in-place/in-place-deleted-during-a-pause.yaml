life: v1
title: the version of a paused release stays off
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 45s, command: pause}
  - {at: 70s, delete: true}
until: 4m
expect: {rollout: paused, canaryPods: 0, primaryPods: 5, event: was held by a pause}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
