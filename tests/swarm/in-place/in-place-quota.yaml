life: v1
title: a quota that fits a rolling update fits a rollback and a release
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 30s, quota: 6}
  - {at: 35s, deploy: v2}
  - {at: 55s, command: abort}
  - {at: 2m, deploy: v3}
until: 4m
expect:
  phase: Succeeded
  promoted: v3
  states:
    - {at: 70s, phase: Failed, primaryPods: 5, canaryPods: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
