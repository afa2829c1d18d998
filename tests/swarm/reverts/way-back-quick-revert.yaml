life: v1
title: a quick revert has all users after one pod start and 30 seconds
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 25m10s, deploy: v1}
until: 36m
expect:
  phase: Succeeded
  promoted: v1
  outage: 0s
  states: [{at: 27m39s, canaryWeight: 0, promoted: v2}, {at: 27m45s, canaryWeight: 100}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
