life: v1
title: an undo ends the agreement that a revert has brought
canary: {analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 2}
metrics: {request-success-rate: {versions: {v3: 10}}}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 8m, deploy: v3}
  - {at: 14m, deploy: v2}
  - {at: 15m5s, undo: primary}
expect: {phase: Failed, promoted: v1, inSync: Diverged, states: [{at: 15m, inSync: Reverted}]}
