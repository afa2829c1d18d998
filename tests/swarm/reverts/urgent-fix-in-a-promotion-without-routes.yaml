life: v1
title: in blue/green without routes, a promoted fix replaces the promotion
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, iterations: 2}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 16m15s, deploy: v3}
  - {at: 16m20s, command: promote}
until: 30m0s
expect: {phase: Succeeded, promoted: v3, states: [{at: 16m14s, phase: Promoting}, {at: 16m30s, phase: Progressing, promoted: v2}, {at: 20m50s, promoted: v3}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
