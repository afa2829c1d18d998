# The old pods need three minutes to return. The pods of v2 serve until then, and take the room of v3.
title: in place, a second deploy waits for room, and its deadline waits too
canary:
  annotations: {coalmine.dev/in-place: "true"}
  provider: kubernetes
  progressDeadlineSeconds: 200
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [10, 50]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
world: {replicas: 10, startup: 10s, revisions: {v1: {startup: 3m}, v3: {startup: 150s}}}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 2m, deploy: v3}
expect:
  promoted: v3
  failed: 0
  states: [{at: 7m25s, statusWeight: 0}, {at: 7m35s, statusWeight: 10}]
