# The rules know a version by its image, so they would see no deploy in a restart.
life: v1
rules: []
title: a revert stays quick between two restarts
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 40m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: first}}}}}}
  - {at: 40m25s, deploy: v1}
  - {at: 40m28s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: second}}}}}}
until: 50m
expect: {phase: Succeeded, states: [{at: 43m5s, promoted: v1, canaryWeight: 100}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
