life: v1
title: by pods, a quick revert to the version before last replaces a promotion
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 39m50s, deploy: v3}
  - {at: 50m15s, deploy: v1}
until: 65m0s
expect: {phase: Succeeded, promoted: v1, serving: 8, states: [{at: 50m14s, phase: Promoting}, {at: 52m40s, promoted: v3}, {at: 53m0s, promoted: v1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/quick-revert: 24h}}}
