life: v1
title: when the primary has no old pod left, a turn gives the users to new pods of the canary
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 20m35s, deploy: v1}
until: 30m
expect:
  phase: Succeeded
  promoted: v1
  outage: 0s
  states: [{at: 20m34s, phase: Promoting, promoted: v2}, {at: 20m38s, promoted: v1, canaryWeight: 0}, {at: 22m45s, canaryWeight: 100}]
