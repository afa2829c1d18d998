life: v1
title: a quick revert does not wait for the promotion of a fix that has not helped
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 36m40s, deploy: v3}
  - {at: 36m43s, command: promote}
  - {at: 40m25s, deploy: v1}
until: 55m
expect:
  phase: Succeeded
  promoted: v1
  outage: 0s
  states: [{at: 40m24s, phase: Promoting, promoted: v3}, {at: 43m5s, promoted: v1, canaryWeight: 100}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
