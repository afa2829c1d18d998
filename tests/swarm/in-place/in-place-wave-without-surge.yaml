# The first step alone would stop four pods at once.
life: v1
title: without surge, a wave also stops only a quarter
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [50, 75]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 20m, deploy: v1}
until: 30m
expect:
  phase: Succeeded
  promoted: v1
  states: [{at: 21m, canaryPods: 2, serving: 6}]
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 50%}}, template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1'}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
