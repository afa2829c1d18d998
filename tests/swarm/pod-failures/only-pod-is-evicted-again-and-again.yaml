life: v1
title: a release that keeps starting over ends
canary: {analysis: {interval: 1m, stepWeight: 10, maxWeight: 50, threshold: 1}}
world: {replicas: 1, startup: 10s}
timeline:
  - {at: 10m, deploy: v2}
  - {at: 14m30s, pods: {canary: preempt-one}}
  - {at: 19m30s, pods: {canary: preempt-one}}
  - {at: 24m30s, pods: {canary: preempt-one}}
  - {at: 29m30s, pods: {canary: preempt-one}}
until: 40m
expect: {phase: Failed, promoted: v1, event: it keeps losing all of its pods, states: [{at: 29m, failedChecks: 0}]}
