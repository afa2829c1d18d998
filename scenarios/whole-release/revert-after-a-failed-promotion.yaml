# The primary misses its deadline with v2. v1 is the last version that succeeded, so the revert
# needs only its pods, and 30 seconds.
title: the revert after a failed promotion is quick
canary:
  annotations: {coalmine.dev/quick-revert: 1h}
  provider: istio
  analysis: {interval: 1m, threshold: 5, stepWeights: [10, 50]}
world: {replicas: 4, startup: 2m}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 4m30s, pods: {primary: stuck}}
  - {at: 20m, deploy: v1}
  - {at: 20m5s, pods: {primary: up}}
expect:
  states: [{at: 4m29s, phase: Promoting}, {at: 19m, phase: Failed}, {at: 22m40s, phase: Promoting}]
  promoted: v1
