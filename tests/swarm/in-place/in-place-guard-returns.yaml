life: v1
title: a rejected version loses the pods that it got while the guard was gone
canary: {provider: kubernetes}
world: {replicas: 8, startup: 20s}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 40s, command: abort}
  - {at: 2m, pods: {canary: down}}
  - {at: 2m, guard: gone}
  - {at: 3m, guard: back}
until: 5m
expect: {promoted: v1, canaryPods: 0, primaryPods: 8, rollout: failed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
