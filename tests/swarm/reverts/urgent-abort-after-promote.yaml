life: v1
title: abort follows promote while the pods start
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m, broken: v3}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 40m10s, deploy: v3}
  - {at: 40m15s, command: promote}
  - {at: 41m10s, command: abort}
until: 45m0s
expect: {phase: Failed, promoted: v2, serving: 8}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
