life: v1
title: a push during a promotion keeps its lower replicas
canary: {analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 8}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 365s, deploy: v3}
  - {at: 365s, scale: 3}
expect: {promoted: v3, primaryPods: 3, states: [{at: 364s, phase: Finalising}]}
