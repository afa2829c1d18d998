# The promotion of v2 begins at 15m, and cannot be aborted.
title: an abort after a deploy during a promotion stops only that deploy
canary:
  provider: istio
  analysis:
    interval: 5m
    threshold: 2
    stepWeights: [25, 50]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
world: {replicas: 4, startup: 90s, configs: c1}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 16m, deploy: v3}
  - {at: 16m10s, command: abort}
  - {at: 17m, restart: true}
expect: {phase: Failed, applied: v3, promoted: v2}
