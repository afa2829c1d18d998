life: v1
title: a version whose pods are evicted for their own use of storage fails
canary: {analysis: {interval: 1m, stepWeight: 10, maxWeight: 50}}
world: {replicas: 3}
timeline:
  - {at: 10m, deploy: v2}
  - {at: 12m30s, pods: {canary: evict-one}}
  - {at: 14m30s, pods: {canary: evict-one}}
until: 25m
expect: {phase: Failed, promoted: v1, event: 'was evicted: it has exceeded its storage limit', states: [{at: 14m, failedChecks: 1}]}
