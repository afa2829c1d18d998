life: v1
title: an abort moves at once the users who fit, and the others within a minute
world: {replicas: 10}
canary: {analysis: {interval: 1m, stepWeights: [80, 90]}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 6m30s, pods: {primary: 6}}
  - {at: 6m40s, command: abort}
until: 1h
expect:
  states: [{at: 6m39s, canaryWeight: 80}, {at: 6m42s, canaryWeight: 40}, {at: 7m41s, canaryWeight: 0}]
  phase: Failed
