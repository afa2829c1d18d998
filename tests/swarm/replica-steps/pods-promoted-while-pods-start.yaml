life: v1
title: pods that still start count against maxUnavailable in a promotion by hand
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [20, 80]}}
world: {replicas: 12, startup: 10s}
timeline:
  - {at: 320s, quota: 12}
  - {at: 330s, deploy: v2}
  - {at: 548s, command: promote}
until: 20m
expect:
  phase: Succeeded
  promoted: v2
  serving: 12
  never: {phase: Failed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 25%}}}}
