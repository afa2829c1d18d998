life: v1
title: a second deploy waits for its own approval
canary:
  provider: kubernetes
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
  - {at: 400s, open: board}
until: 700s
expect:
  promoted: v3
  states: [{at: 390s, phase: Waiting, promoted: v1, canaryWeight: 0, canaryPods: 0, primaryPods: 4}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: podinfo
  annotations: {coalmine.dev/in-place: "true"}
