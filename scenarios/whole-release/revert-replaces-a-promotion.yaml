# v3 was meant to fix v2. The revert to v1 comes while the primary is updated to v3, and has all
# users after one pod start and the 30 seconds in which a crash would hold it.
title: a quick revert does not wait for the promotion of a fix
canary:
  annotations: {coalmine.dev/quick-revert: 1h}
  provider: istio
  analysis: {interval: 1m, threshold: 5, stepWeights: [10, 50]}
world: {replicas: 4, startup: 2m}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 20m, deploy: v3}
  - {at: 20m5s, command: promote}
  - {at: 22m30s, deploy: v1}
expect:
  states: [{at: 22m29s, phase: Promoting}, {at: 22m35s, phase: Progressing}, {at: 25m10s, phase: Promoting, canaryWeight: 100}]
  promoted: v1
