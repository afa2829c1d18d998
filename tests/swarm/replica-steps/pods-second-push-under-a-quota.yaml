life: v1
title: the pods of the first push make room for those of the second
canary:
  provider: kubernetes
  analysis: {interval: 1m, stepWeights: [20, 80]}
world: {replicas: 2, startup: 10s}
timeline:
  - {at: 200s, quota: 3}
  - {at: 270s, deploy: v2}
  - {at: 390s, deploy: v3}
until: 25m
expect: {promoted: v3, never: {phase: Failed}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
