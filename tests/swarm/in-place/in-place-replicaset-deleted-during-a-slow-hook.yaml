# The first check begins at about 1m34s, and its hook runs for 90 seconds.
life: v1
title: a deleted stable ReplicaSet is restored while a webhook runs
canary:
  provider: kubernetes
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [20, 40]
    webhooks: [{name: load, type: rollout, url: 'http://hooks.test/load', timeout: 2m}]
world: {replicas: 10}
hooks: {load: {status: 200, takes: 90s}}
timeline:
  - {at: 30s, deploy: v2}
  - {at: 2m, delete: ReplicaSet/primary}
until: 10m
expect:
  phase: Succeeded
  promoted: v2
  states: [{at: 2m5s, statusWeight: 20, serving: 10, failedChecks: 0}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
