life: v1
title: the replicas of a rejected version go with it
canary: {analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 8}
metrics: {request-success-rate: {versions: {v3: 10}}}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 365s, deploy: v3}
  - {at: 365s, scale: 3}
  - {at: 20m, deploy: v4}
expect: {promoted: v4, primaryPods: 8, states: [{at: 364s, phase: Finalising}]}
