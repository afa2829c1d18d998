# The rules know a version by its image, so they would see no deploy in a restart.
life: v1
rules: []
title: in place too, a restart and then a revert turn the promotion back
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 19m2s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: now}}}}}}
  - {at: 19m8s, deploy: v1}
until: 30m
expect: {phase: Succeeded, promoted: v1, serving: 8, rollout: done, states: [{at: 19m7s, phase: Promoting, promoted: v2}, {at: 19m11s, promoted: v1, serving: 6}, {at: 21m, serving: 6}, {at: 23m, serving: 6}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
