life: v1
title: a canary's only pod gets traffic when it is ready, although 50% of one pod is none
canary: {analysis: {interval: 1m, canaryReadyThreshold: 50, stepWeights: [10, 50]}}
world: {replicas: 1, startup: 150s}
timeline:
  - {at: 280s, deploy: v2}
until: 25m
expect: {phase: Succeeded, promoted: v2, states: [{at: 7m, canaryWeight: 0}]}
