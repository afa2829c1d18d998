life: v1
title: a pod that crashes holds a quick revert in place
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [20, 50]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 15m, deploy: v1}
  - {at: 15m12s, pods: {canary: crash}}
until: 30m
expect: {promoted: v1, states: [{at: 16m, promoted: v2, failedChecks: 1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h, coalmine.dev/in-place: 'true'}}}
