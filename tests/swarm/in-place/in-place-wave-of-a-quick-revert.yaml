# Four pods start at once and two old ones stop. The second wave begins 30 seconds after they are ready.
life: v1
title: a quick revert takes as long as a rolling update, and 30 seconds
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 20m, deploy: v1}
until: 24m40s
expect:
  phase: Succeeded
  promoted: v1
  serving: 8
  states:
    - {at: 20m5s, canaryPods: 4, serving: 6}
    - {at: 22m25s, promoted: v2, serving: 10}
    - {at: 22m35s, promoted: v1}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
