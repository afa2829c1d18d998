# The new process finds the command while the release that it began is less than 30 seconds old.
life: v1
title: a promote that has replaced a promotion survives a restart of the operator
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 14m08s, deploy: v3}
  - {at: 14m13s, command: promote}
  - {at: 14m16s, restart: true}
until: 25m
expect: {states: [{at: 19m10s, promoted: v3}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
