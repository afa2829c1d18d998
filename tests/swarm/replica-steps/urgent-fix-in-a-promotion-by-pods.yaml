life: v1
title: by pods, a promoted fix does not wait for the promotion of the broken version
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 20m15s, deploy: v3}
  - {at: 20m20s, command: promote}
until: 40m0s
expect: {promoted: v3, states: [{at: 24m, promoted: v3}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/quick-revert: 24h}}}
