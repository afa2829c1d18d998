life: v1
title: a version that is pushed during a promotion does no work, and no old pod starts
canary: {provider: kubernetes, service: null, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 8, startup: 25s}
timeline:
  - {at: 330s, deploy: v2}
  - {at: 485s, deploy: v3}
until: 40m
expect:
  phase: Succeeded
  promoted: v3
  serving: 8
  never: {phase: Failed}
  states: [{at: 484s, phase: Promoting}, {at: 487s, canaryPods: 0}, {at: 540s, serving: 8}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 2, maxUnavailable: 0}}}}
