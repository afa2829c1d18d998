life: v1
title: a fix keeps its users when crashing pods come back for a moment
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 30s}
timeline:
  - {at: 8m, pods: {primary: down}}
  - {at: 9m50s, deploy: v2}
  - {at: 12m50s, pods: {primary: up}}
  - {at: 12m50s, pods: {primary: 2}}
  - {at: 14m10s, pods: {primary: down}}
  - {at: 15m30s, pods: {primary: up}}
until: 30m
expect: {promoted: v2, states: [{at: 12m, canaryWeight: 100}, {at: 14m5s, canaryWeight: 100}, {at: 16m30s, canaryWeight: 0}]}
