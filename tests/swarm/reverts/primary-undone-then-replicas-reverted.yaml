life: v1
title: a revert after an undo restores the replicas
canary: {analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 8}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 150s, scale: 3}
  - {at: 15m5s, undo: primary}
  - {at: 18m, deploy: v1}
  - {at: 18m, scale: 8}
expect: {promoted: v1, primaryPods: 8, states: [{at: 17m, primaryPods: 3}]}
