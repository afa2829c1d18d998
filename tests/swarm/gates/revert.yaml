life: v1
title: a return to the promoted version needs no approval
canary:
  analysis:
    stepWeights: [25, 50]
    interval: 30s
    threshold: 2
    metrics: [{name: request-success-rate, interval: 30s, thresholdRange: {min: 99}}]
    webhooks: [{name: board, type: confirm-rollout, url: "http://board.test/"}]
world: {replicas: 4, startup: 5s}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 100s, close: board}
  - {at: 100s, deploy: v3}
  - {at: 140s, deploy: v1}
until: 700s
expect:
  phase: Succeeded
  promoted: v1
  canaryPods: 0
  never: {phase: Failed}
