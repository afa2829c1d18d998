life: v1
title: a version that was undone on the primary comes back after a fix
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 2}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 15m, metrics: {request-success-rate: {versions: {v2: 50}}}}
  - {at: 16m, undo: primary}
  - {at: 20m, deploy: v3}
  - {at: 35m, deploy: v2}
until: 50m
expect: {promoted: v3, phase: Failed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
