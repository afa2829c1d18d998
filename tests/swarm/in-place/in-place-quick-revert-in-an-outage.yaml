life: v1
title: in place, a quick revert does not wait while no old pod is ready
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 2, stepWeights: [25, 50]}}
world: {replicas: 8, startup: 50s}
timeline:
  - {at: 200s, deploy: v2}
  - {at: 1180s, pods: {primary: down}}
  - {at: 1210s, deploy: v1}
until: 30m
expect: {promoted: v1, states: [{at: 1265s, promoted: v1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h, coalmine.dev/in-place: 'true'}}}
