life: v1
title: in place, a late pipeline or a sync deploys the broken version again while its revert is promoted
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 40m10s, deploy: v1}
  - {at: 44m30s, deploy: v2}
  - {at: 49m0s, metrics: {request-success-rate: {versions: {v2: 50, default: 100}}}}
until: 70m0s
expect: {promoted: v1, phase: Failed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
