life: v1
title: a person pauses the promotion, reverts, and promotes
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 16m5s, command: pause}
  - {at: 16m15s, deploy: v1}
  - {at: 16m20s, command: promote}
until: 33m20s
expect: {promoted: v1}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
