life: v1
title: a promoted fix never gets ready
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m, broken: v3}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 40m10s, deploy: v3}
  - {at: 40m15s, command: promote}
until: 60m0s
expect: {phase: Failed, promoted: v2, serving: 8, states: [{at: 45m, serving: 8}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/quick-revert: 24h}}}
