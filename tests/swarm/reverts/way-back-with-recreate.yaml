life: v1
title: with Recreate, a promotion is turned back once the canary can take the users
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 4, startup: 20s}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 10m30s, deploy: v1}
until: 16m
expect:
  phase: Succeeded
  promoted: v1
  outage: 0s
  states: [{at: 10m29s, phase: Finalising}, {at: 10m45s, promoted: v2}, {at: 11m5s, promoted: v1, canaryWeight: 100}]
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: Recreate, rollingUpdate: null}}}
