life: v1
title: without quick-revert, a version that returns during the promotion of its revert is analysed (router)
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 40m, metrics: {request-success-rate: {versions: {v2: 50, default: 100}}}}
  - {at: 40m10s, deploy: v1}
  - {at: 50m30s, deploy: v2}
until: 90m
expect: {promoted: v1, phase: Failed, states: [{at: 50m20s, phase: Promoting}]}
