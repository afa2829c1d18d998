life: v1
title: a Canary whose stuck finalizer is removed by hand restores its target
world: {replicas: 4, startup: 20s}
until: 700s
canary: {revertOnDeletion: true}
expect: {canaryPods: 4}
timeline:
- {at: 200s, fail: update Deployment, for: 60s}
- {at: 201s, delete: true}
- {at: 250s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, finalizers: null}}}
