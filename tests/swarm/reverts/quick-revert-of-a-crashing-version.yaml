life: v1
title: pods that crash hold a quick revert, and end it at the threshold
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 36m, deploy: v1}
  - {at: 36m15s, pods: {canary: crash}}
  - {at: 36m40s, pods: {canary: crash}}
  - {at: 37m30s, pods: {canary: crash}}
until: 50m
expect: {phase: Failed, promoted: v2, states: [{at: 37m30s, promoted: v2}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
