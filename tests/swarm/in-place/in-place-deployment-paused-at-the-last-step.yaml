life: v1
title: a paused Deployment is not promoted, and can be rolled back
canary: {provider: kubernetes, analysis: {interval: 60s, stepWeights: [50]}}
world: {replicas: 2, startup: 3s}
timeline:
  - {at: 130s, deploy: v2}
  - {at: 150s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {paused: true}}}
  - {at: 5m, command: promote}
  - {at: 7m, command: abort}
until: 9m
expect: {promoted: v1, phase: Failed, canaryPods: 0, primaryPods: 2, event: run kubectl rollout resume, states: [{at: 410s, phase: Progressing, canaryPods: 1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
