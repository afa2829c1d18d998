life: v1
title: the first pod is analysed while the others of its step wait for minReadySeconds
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50, 75]}}
world: {replicas: 8, startup: 5s}
metrics: {request-success-rate: {versions: {v2: 0, default: 100}}}
timeline:
  - {at: 12m, deploy: v2}
until: 30m
expect: {promoted: v1, states: [{at: 16m, phase: Failed}], never: {canaryPods: {above: 1}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {minReadySeconds: 300, strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
