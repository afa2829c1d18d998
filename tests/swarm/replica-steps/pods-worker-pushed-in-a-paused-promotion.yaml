life: v1
title: a worker that is pushed during a paused promotion takes no work
canary:
  provider: kubernetes
  service: null
  analysis: {interval: 1m, stepWeights: [50]}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 470s, command: pause}
  - {at: 490s, deploy: v3}
  - {at: 15m, command: resume}
until: 25m
expect: {promoted: v3, states: [{at: 10m, canaryPods: 0, primaryPods: 4}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
