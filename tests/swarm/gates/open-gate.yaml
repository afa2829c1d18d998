life: v1
title: an open gate costs no tick, and one yes is enough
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
  - {at: 100s, deploy: v3}
  - {at: 125s, close: board}
until: 280s
expect:
  promoted: v3
  phase: Succeeded
