# The rules know a version by its image, so they would see no deploy in a restart.
life: v1
rules: []
title: a restart and then a revert during the promotion turn the primary back
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 16m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: now}}}}}}
  - {at: 16m25s, deploy: v1}
until: 30m
expect: {phase: Succeeded, promoted: v1, serving: 8, outage: 0s, states: [{at: 16m24s, phase: Promoting, promoted: v2}, {at: 16m28s, promoted: v1}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: long-ago}}}}}
