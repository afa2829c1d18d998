life: v1
title: a revert ends the wait for pods that an earlier push in the promotion has begun
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 16m10s, deploy: v3}
  - {at: 16m25s, deploy: v1}
until: 30m
expect: {phase: Succeeded, promoted: v1, outage: 0s, states: [{at: 16m24s, phase: Promoting, promoted: v2}, {at: 16m28s, promoted: v1}]}
