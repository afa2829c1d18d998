life: v1
title: a refused version without pods is not started when the primary fails later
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
  - {at: 80s, close: board}
  - {at: 100s, deploy: v3}
  - {at: 200s, pods: {primary: down}}
  - {at: 1000s, pods: {primary: up}}
until: 1300s
expect:
  promoted: v1
  phase: Waiting
  serving: 4
  canaryPods: 0
  states:
    - {at: 300s, canaryPods: 0, promoted: v1}
    - {at: 500s, canaryPods: 0, promoted: v1}
    - {at: 990s, canaryPods: 0, promoted: v1}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: podinfo
  annotations: {coalmine.dev/weight-by: pods}
