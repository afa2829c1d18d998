life: v1
title: a version that has passed its checks so far rolls out, and keeps its pods
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, delete: true}
until: 4m
expect: {rollout: done, applied: v2, pods: 5, starts: 10}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
