life: v1
title: a Job that is newer than the target's pods hides none of their crashes
canary: {analysis: {interval: 1m, threshold: 1, stepWeights: [20, 50]}}
world: {replicas: 4}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 6m10s, pods: {canary: job}}
  - {at: 6m15s, pods: {canary: crash-one}}
until: 15m
expect: {phase: Failed, promoted: v1, event: exit code 1}
