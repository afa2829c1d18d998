life: v1
title: without quick-revert, a revert still reverses the promotion that a fix has replaced
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m, broken: v3}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 15m15s, deploy: v3}
  - {at: 15m20s, command: promote}
  - {at: 16m45s, deploy: v1}
until: 28m
expect: {states: [{at: 20m00s, promoted: v1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
