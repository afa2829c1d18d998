life: v1
title: a revert after a promotion that missed its deadline
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 16m10s, pods: {primary: 4}}
  - {at: 30m10s, deploy: v1}
  - {at: 30m11s, pods: {primary: up}}
until: 50m0s
expect: {promoted: v1, states: [{at: 35m30s, promoted: v1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
