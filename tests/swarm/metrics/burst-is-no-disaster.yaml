life: v1
title: a burst that fails a third of one window is one failed check
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 2}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 6m30s, metrics: {request-success-rate: {versions: {v2: 67}}}}
  - {at: 7m30s, metrics: {request-success-rate: 100}}
until: 30m
expect: {promoted: v2, states: [{at: 7m20s, failedChecks: 1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold disaster=50}}}
