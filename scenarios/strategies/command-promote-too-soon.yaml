# The release of v3 begins at 10m. For 30 seconds, the sender of a promote may still mean v2.
title: a promote is refused just after a deploy has replaced the analysis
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
  - {at: 7m, deploy: v3}
  - {at: 10m20s, command: promote}
expect: {phase: Failed, promoted: v1, events: ["Did not promote podinfo.test: its target has changed since"]}
