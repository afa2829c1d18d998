life: v1
title: a canary whose only pod is never ready gets no traffic, although 75% of one pod is none
canary: {analysis: {interval: 1m, canaryReadyThreshold: 75, stepWeights: [10, 50]}}
world: {replicas: 1, broken: v2}
timeline:
  - {at: 280s, deploy: v2}
until: 25m
expect: {phase: Failed, promoted: v1, never: {canaryWeight: {above: 0}}}
