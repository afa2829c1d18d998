life: v1
title: without routes, a refused version keeps its pods until the primary recovers
canary:
  provider: kubernetes
  analysis:
    iterations: 5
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
  - {at: 1000s, pods: {primary: up}}
until: 1300s
expect:
  promoted: v1
  phase: Waiting
  canaryPods: 0
  states:
    - {at: 300s, canaryPods: 4, promoted: v1}
    - {at: 990s, canaryPods: 4, promoted: v1}
