# A maintenance window: stop, deploy, migrate, promote, start.
# No pod of v1 starts again, so there are four starts of each version.
life: v1
title: a version that a person promotes at zero replicas is the only one that starts
canary: {provider: kubernetes}
world: {replicas: 4, startup: 3s}
timeline:
  - {at: 2m, scale: 0}
  - {at: 3m, deploy: v2}
  - {at: 4m, command: promote}
  - {at: 6m, scale: 4}
expect: {promoted: v2, starts: 8}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
