life: v1
title: an A/B test that only the routes show is judged, although no process lives for half an interval
canary: {analysis: {interval: 1m, threshold: 1, iterations: 1, match: [{headers: {x-canary: {exact: insider}}}]}}
timeline:
  - {at: 110s, deploy: v2}
  - {at: 2m55s, fail: update Canary, for: 10s}
  - {at: 3m5s, restart: true}
  - {at: 3m20s, metrics: {request-success-rate: 50}}
  - {at: 3m25s, restart: true}
  - {at: 3m45s, restart: true}
  - {at: 4m5s, restart: true}
  - {at: 4m25s, restart: true}
until: 15m
expect:
  phase: Failed
  promoted: v1
  states: [{at: 3m40s, canaryWeight: 100, failedChecks: 0}, {at: 4m20s, phase: Failed}]
