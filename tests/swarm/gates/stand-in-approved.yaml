life: v1
title: a version that stands in is promoted after its yes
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
  - {at: 80s, close: board}
  - {at: 95s, pods: {primary: down}}
  - {at: 100s, deploy: v3}
  - {at: 300s, open: board}
  - {at: 340s, close: board}
  - {at: 400s, pods: {primary: up}}
until: 900s
expect:
  promoted: v3
