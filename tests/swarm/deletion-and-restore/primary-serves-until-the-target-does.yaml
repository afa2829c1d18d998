life: v1
title: after a deletion, the primary serves until the target's slow pods are ready
canary: {analysis: {stepWeights: [50]}}
world: {startup: 40s}
timeline:
  - {at: 5m, delete: true}
expect:
  primaryPods: 0
  serving: 2
  states: [{at: 305s, serving: 2, primaryPods: 2, canaryPods: 2}, {at: 335s, serving: 2, primaryPods: 2}, {at: 344s, serving: 2}]
