life: v1
title: a deploy just after the yes needs its own
canary:
  analysis:
    stepWeights: [25, 50]
    interval: 30s
    threshold: 2
    metrics: [{name: request-success-rate, interval: 30s, thresholdRange: {min: 99}}]
    webhooks: [{name: board, type: confirm-rollout, url: "http://board.test/"}]
world: {replicas: 4, startup: 5s}
hooks: {board: closed}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 100s, open: board}
  - {at: 119s, close: board, request: 2}
  - {at: 119s, deploy: v3, request: 2}
until: 700s
expect:
  promoted: v1
  phase: Waiting
