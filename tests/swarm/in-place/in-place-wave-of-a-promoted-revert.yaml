# A person's promote does not wait for the 30 seconds of a quick revert.
life: v1
title: a promoted revert takes as long as a rolling update
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 20m, deploy: v1}
  - {at: 20m5s, command: promote}
until: 24m10s
expect:
  phase: Succeeded
  promoted: v1
  serving: 8
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
