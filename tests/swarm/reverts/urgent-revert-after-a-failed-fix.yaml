life: v1
title: a fix that replaced a promotion does not start, and the person reverts
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m, broken: v3}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 16m10s, deploy: v3}
  - {at: 16m13s, command: promote}
  - {at: 17m40s, deploy: v1}
until: 35m0s
expect: {promoted: v1, states: [{at: 22m30s, promoted: v1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
