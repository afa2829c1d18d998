life: v1
title: a disaster is rolled back at its first check
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 2}
timeline:
  - {at: 1m, metrics: {request-success-rate: {versions: {v2: 0}}}}
  - {at: 5m, deploy: v2}
until: 30m
expect: {promoted: v1, states: [{at: 7m50s, phase: Failed}], event: its judge calls that a disaster}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold disaster=10}}}
