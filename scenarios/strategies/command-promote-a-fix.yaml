# The fix would fail its checks, so only the command can promote it. The command also ends the pause.
title: a fix is deployed and promoted during a paused promotion
canary:
  provider: istio
  analysis:
    interval: 5m
    threshold: 2
    stepWeights: [25, 50]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
world: {replicas: 4, startup: 90s, configs: c1}
metrics: {request-success-rate: {versions: {v3: 90, default: 100}}}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 15m30s, command: pause}
  - {at: 16m, deploy: v3}
  - {at: 16m10s, command: promote}
expect: {phase: Succeeded, promoted: v3}
