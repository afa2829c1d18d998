life: v1
title: the operator's own number for the canary does not shrink production
canary: {analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 4}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 200s, scale: {primary: 10}}
  - {at: 365s, deploy: v3}
expect: {promoted: v3, primaryPods: 10, states: [{at: 364s, phase: Finalising}]}
