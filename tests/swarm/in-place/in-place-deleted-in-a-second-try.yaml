life: v1
title: a rejected version is retried, and the Canary is deleted
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, metrics: {request-success-rate: {versions: {v2: 50}}}}
  - {at: 5m, deploy: v2}
  - {at: 15m, command: retry}
  - {at: 15m30s, delete: true}
until: 30m
expect: {rollout: paused}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
