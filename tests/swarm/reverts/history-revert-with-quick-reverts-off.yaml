life: v1
title: with quick-revert 0s, a revert after a replaced promotion is analysed
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m, broken: v3}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 15m15s, deploy: v3}
  - {at: 15m20s, command: promote}
  - {at: 16m45s, deploy: v1}
until: 40m
expect: {promoted: v1, never: {event: without analysis}, states: [{at: 22m, promoted: v2}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/quick-revert: 0s}}}
