life: v1
title: in place, a fix that replaces a promotion never gets ready, and all eight pods return
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m, broken: v3}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 19m15s, deploy: v3}
  - {at: 19m20s, command: promote}
until: 45m0s
expect: {phase: Failed, promoted: v2, serving: 8, never: {promoted: v3}, states: [{at: 19m14s, phase: Promoting}, {at: 19m30s, phase: Progressing}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
