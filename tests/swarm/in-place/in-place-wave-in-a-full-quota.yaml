# Only the pods of the first step have to be ready, so the wave may be larger than the quota allows.
life: v1
title: a wave uses the room of the pods that it stops
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 19m, quota: 8}
  - {at: 20m, deploy: v1}
until: 30m
expect:
  phase: Succeeded
  promoted: v1
  states: [{at: 22m40s, promoted: v1}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
