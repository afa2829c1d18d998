# The abort waits for the release of v3, which never begins.
title: a command that waits never applies to a later deploy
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
  - {at: 17m, deploy: v4}
expect: {phase: Succeeded, promoted: v4, events: ["Did not abort podinfo.test: its target has changed since"]}
