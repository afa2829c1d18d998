life: v1
title: a push during a promotion keeps its higher replicas
canary: {analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 3}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 510s, deploy: v3}
  - {at: 510s, scale: 8}
until: 25m
expect: {promoted: v3, primaryPods: 8, states: [{at: 509s, phase: Finalising}]}
