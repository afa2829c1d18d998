# The quota has room for one pod of the target, and that pod never gets ready.
life: v1
title: the primary makes no room for a target whose first pod is not ready
world: {replicas: 3, broken: v2}
timeline:
  - {at: 4m, quota: 4}
  - {at: 5m, deploy: v2}
  - {at: 320s, delete: true}
until: 30m
expect: {primaryPods: 3, serving: 3, event: keeps serving until the pods of podinfo are ready}
