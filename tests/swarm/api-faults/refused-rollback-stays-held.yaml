# The alert TrafficStuck needs this reason without a gap.
life: v1
title: a refused rollback keeps the reason Objects, also in a new operator
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [10, 20, 30, 40, 50]}}
timeline:
  - {at: 90s, deploy: v2}
  - {at: 4m30s, metrics: {request-success-rate: {versions: {v2: 50, default: 100}}}}
  - {at: 4m30s, fail: update VirtualService, status: 403}
  - {at: 10m40s, restart: true}
until: 20m
expect:
  canaryWeight: 20
  states:
    - {at: 8m30s, held: Objects}
    - {at: 9m30s, held: Objects}
    - {at: 10m30s, held: Objects}
    - {at: 11m30s, held: Objects}
    - {at: 12m30s, held: Objects}
    - {at: 19m30s, held: Objects}
