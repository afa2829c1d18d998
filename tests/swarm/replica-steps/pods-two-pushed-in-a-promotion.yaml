life: v1
title: the primary keeps a ready pod, so a push cannot empty the Service
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 2, startup: 25s}
timeline:
  - {at: 320s, quota: 2}
  - {at: 330s, deploy: v2}
  - {at: 485s, deploy: v3}
until: 40m
expect:
  phase: Succeeded
  promoted: v3
  serving: 2
  never: {phase: Failed}
  outage: 0
  states: [{at: 484s, phase: Promoting}, {at: 490s, serving: 1}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
