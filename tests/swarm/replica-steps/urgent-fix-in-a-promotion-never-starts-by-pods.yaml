life: v1
title: by pods, a fix that replaces a promotion never gets ready, and all eight pods return
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m, broken: v3}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 20m15s, deploy: v3}
  - {at: 20m20s, command: promote}
until: 45m0s
expect: {phase: Failed, promoted: v2, serving: 8, never: {promoted: v3}, states: [{at: 20m14s, phase: Promoting}, {at: 20m30s, phase: Progressing}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/quick-revert: 24h}}}
