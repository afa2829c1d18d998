# The operator restarts five seconds into the last step. The new process waits for the rest of the interval, and sees the pods fail.
title: a restart of the operator does not shorten a step
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [25, 50]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
world: {replicas: 2, startup: 10s}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 2m05s, restart: true}
  - {at: 2m20s, pods: {canary: down}}
expect: {phase: Failed, promoted: v1}
