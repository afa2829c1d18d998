# The abort comes before a tick has begun the release of v3.
title: an abort just after a second deploy stops both versions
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
  - {at: 7m, deploy: v3}
  - {at: 7m10s, command: abort}
expect: {phase: Failed, applied: v3, promoted: v1, weights: [25, 0]}
