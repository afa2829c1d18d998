life: v1
title: a fix that has replaced a promotion gets no pods, and the primary keeps what it was given
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 16m35s, deploy: v3}
  - {at: 16m38s, command: promote}
  - {at: 17m45s, pods: {canary: down}}
until: 45m
expect: {phase: Failed, promoted: v2, canaryWeight: 0, serving: 8, outage: 0s}
