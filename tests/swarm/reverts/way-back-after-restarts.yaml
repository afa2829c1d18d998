# The rules know a version by its image, so they would see no deploy in a restart.
life: v1
rules: []
title: a revert stays quick after one restart that was promoted, and one that is under way
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 4, startup: 20s}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 15m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: first}}}}}}
  - {at: 25m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: second}}}}}}
  - {at: 26m30s, deploy: v1}
until: 33m
expect: {phase: Succeeded, states: [{at: 25m, phase: Succeeded}, {at: 26m29s, phase: Progressing}, {at: 27m45s, promoted: v1}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: long-ago}}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
