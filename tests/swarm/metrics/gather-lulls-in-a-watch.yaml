life: v1
title: a quiet service waits out two lulls of its watch
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 2}
timeline:
  - {at: 1m, metrics: {request-success-rate: {value: 100, requests: 4}}}
  - {at: 5m, deploy: v2}
  - {at: 9m10s, metrics: {request-success-rate: none}}
  - {at: 11m30s, metrics: {request-success-rate: {value: 100, requests: 4}}}
  - {at: 12m10s, metrics: {request-success-rate: none}}
  - {at: 14m30s, metrics: {request-success-rate: {value: 100, requests: 4}}}
until: 30m
expect: {promoted: v2, states: [{at: 11m20s, canaryWeight: 100}, {at: 14m20s, canaryWeight: 100}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=2, coalmine.dev/watch: 5m}}}
