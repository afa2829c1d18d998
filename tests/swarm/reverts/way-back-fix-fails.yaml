life: v1
title: a fix that fails its checks gives its users to the pods that the primary has
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 30s}
timeline:
  - {at: 8m, pods: {primary: down}}
  - {at: 9m50s, deploy: v2}
  - {at: 12m50s, pods: {primary: up}}
  - {at: 12m50s, pods: {primary: 6}}
  - {at: 13m30s, metrics: {request-success-rate: {versions: {v2: 50}}}}
until: 20m
expect: {phase: Failed, promoted: v1, canaryWeight: 0, states: [{at: 14m30s, canaryWeight: 100}]}
