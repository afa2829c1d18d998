life: v1
title: a check counts the canary's own requests, in a window that grows
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 2, traffic: 30}
timeline:
  - {at: 5m, deploy: v2}
until: 45m
expect: {promoted: v2, never: {phase: Failed}, states: [{at: 17m, canaryWeight: 50}]} # 200 requests, at 15 a minute
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100}}}
