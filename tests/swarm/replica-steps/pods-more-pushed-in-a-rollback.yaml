life: v1
title: a push while the canary drains keeps its replicas
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 8, startup: 10s}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 250s, command: abort}
  - {at: 251s, deploy: v3}
  - {at: 251s, scale: 12}
until: 20m
expect: {promoted: v3, primaryPods: 12}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
