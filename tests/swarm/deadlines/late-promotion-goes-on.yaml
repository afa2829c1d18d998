# The cluster has room for three of four pods, so the update of the primary stops halfway.
life: v1
title: a promotion that missed its deadline goes on when the primary is ready
world: {replicas: 4}
canary: {progressDeadlineSeconds: 60, analysis: {interval: 1m, stepWeights: [20]}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 6m30s, pods: {primary: 3}}
  - {at: 31m30s, pods: {primary: up}}
until: 1h
expect:
  phase: Succeeded
  promoted: v2
  canaryWeight: 0
  canaryPods: 0
  outage: 0s
  event: is ready now, so its promotion goes on
  states: [{at: 31m, phase: Failed, canaryWeight: 100}]
