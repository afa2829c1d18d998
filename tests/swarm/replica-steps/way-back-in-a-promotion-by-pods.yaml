life: v1
title: by pods, a revert during the promotion turns the primary back
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 50s}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 9m15s, deploy: v1}
until: 16m
expect:
  phase: Succeeded
  promoted: v1
  serving: 8
  outage: 0s
  states: [{at: 9m14s, phase: Promoting, promoted: v2}, {at: 9m18s, promoted: v1}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
