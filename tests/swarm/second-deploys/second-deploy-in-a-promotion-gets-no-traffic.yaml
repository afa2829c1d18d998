life: v1
title: a deploy during a promotion gets no traffic before its release
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 30s}
metrics: {request-success-rate: {versions: {v3: 50, default: 100}}}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 9m05s, deploy: v3}
until: 22m
expect: {promoted: v2, states: [{at: 9m40s, canaryWeight: 0}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
