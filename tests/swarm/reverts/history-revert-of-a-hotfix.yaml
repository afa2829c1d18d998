life: v1
title: the revert of a hotfix is quick, although the hotfix replaced a promotion
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 20m15s, deploy: v3}
  - {at: 20m20s, command: promote}
  - {at: 40m15s, deploy: v2}
until: 45m
expect: {states: [{at: 44m15s, promoted: v2}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/quick-revert: 24h}}}
