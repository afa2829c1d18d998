life: v1
title: minReadySeconds does not delay the first check
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [25, 50]}}
world: {replicas: 8, startup: 5s}
metrics: {request-success-rate: {versions: {v2: 0, default: 100}}}
timeline:
  - {at: 12m, deploy: v2}
until: 30m
expect: {promoted: v1, phase: Failed, states: [{at: 16m, phase: Failed}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {minReadySeconds: 300}}
