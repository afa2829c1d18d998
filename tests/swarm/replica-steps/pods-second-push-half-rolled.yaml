life: v1
title: a second push gets room under a quota although one of its pods has started
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 10, startup: 70s}
timeline:
  - {at: 320s, quota: 13}
  - {at: 330s, deploy: v2}
  - {at: 522s, deploy: v3}
until: 40m
expect:
  phase: Succeeded
  promoted: v3
  serving: 10
  never: {phase: Failed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 25%, maxUnavailable: 25%}}}}
