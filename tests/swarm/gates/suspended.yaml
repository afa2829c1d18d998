life: v1
title: the gate is called when a suspension ends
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
  - {at: 95s, suspend: true}
  - {at: 100s, close: board}
  - {at: 100s, deploy: v3}
  - {at: 200s, suspend: false}
until: 700s
expect:
  states: [{at: 390s, phase: Waiting, promoted: v1, canaryWeight: 0, canaryPods: 0, primaryPods: 4}]
