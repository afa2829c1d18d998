life: v1
title: a busy version that falls silent in its watch loses its users at the next check
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 2}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 9m10s, metrics: {request-success-rate: {versions: {v2: none}}}}
until: 30m
expect: {phase: Failed, promoted: v1, states: [{at: 9m50s, canaryWeight: 100}, {at: 10m20s, canaryWeight: 0}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100, coalmine.dev/watch: 5m}}}
