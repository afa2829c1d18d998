# The pods need longer to start than a tick waits, and the next tick is five minutes away.
title: the primary keeps the pods that a promotion waits for
canary:
  provider: istio
  analysis: {interval: 5m, threshold: 5, stepWeights: [50, 60, 70], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}
world: {startup: 2m, autoscaler: {min: 3, max: 30, podRps: 10, load: 90%}}
model: {requests: 100}
expect:
  phase: Succeeded
  capacity: 100%
  states:
    - {at: 6m, canaryWeight: 50}  # the pods for this step were requested at the deploy
    - {at: 29m, phase: Promoting, canaryWeight: 70}
    - {at: 31m, canaryWeight: 0}
