# A late pipeline deploys v2 again while the primary is updated to v1. That promotion ends first,
# and v2 then begins at the first step.
title: without quick-revert, a reverted version that comes again during the revert's promotion is analysed
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 5, stepWeights: [10, 50]}
world: {replicas: 4, startup: 2m}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 20m, deploy: v1}
  - {at: 25m30s, deploy: v2}
expect:
  states: [{at: 25m29s, phase: Promoting}, {at: 31m, phase: Progressing, promoted: v1}]
