life: v1
title: a worker that exits with 0 after a long run has not crashed
canary: {provider: kubernetes, service: null, analysis: {interval: 1m, threshold: 1, stepWeights: [20, 50]}}
world: {replicas: 10}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 6m30s, pods: {canary: exit}}
until: 20m
expect: {promoted: v2}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
