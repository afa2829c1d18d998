life: v1
title: a rollback at the deadline survives a restart, although the pods have recovered
canary: {progressDeadlineSeconds: 90, analysis: {interval: 1m, threshold: 3, stepWeights: [20, 40, 60]}}
world: {replicas: 4, startup: 40s}
timeline:
  - {at: 200s, deploy: v2}
  - {at: 350s, pods: {canary: 1}}
  - {at: 481500ms, pods: {canary: up}}
  - {at: 481600ms, restart: true}
until: 15m
expect: {phase: Failed, promoted: v1}
