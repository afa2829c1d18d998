# The second step begins at 3m17s. The next tick is overdue by then, and its hook runs until 4m47s.
life: v1
title: pods are traded while a webhook runs
canary:
  provider: kubernetes
  progressDeadlineSeconds: 60
  analysis:
    interval: 1m
    threshold: 1
    stepWeight: 40
    maxWeight: 80
    webhooks: [{name: load, type: rollout, url: 'http://hooks.test/load', timeout: 2m}]
world: {replicas: 10, startup: 3s}
hooks: {load: {status: 200, takes: 90s}}
timeline:
  - {at: 30s, deploy: v2}
until: 8m
expect:
  phase: Succeeded
  promoted: v2
  states:
    - {at: 3m50s, statusWeight: 80, canaryPods: 8, primaryPods: 2}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
