life: v1
title: a quiet service without gather waits out two lulls of its watch, across a restart
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 2}
timeline:
  - {at: 1m, metrics: {request-success-rate: {value: 100, requests: 2}}}
  - {at: 5m, deploy: v2}
  - {at: 8m30s, restart: true}
  - {at: 9m10s, metrics: {request-success-rate: none}}
  - {at: 11m30s, metrics: {request-success-rate: {value: 100, requests: 2}}}
  - {at: 12m10s, metrics: {request-success-rate: none}}
  - {at: 14m30s, metrics: {request-success-rate: {value: 100, requests: 2}}}
until: 30m
expect: {promoted: v2, states: [{at: 12m, canaryWeight: 100}, {at: 14m50s, canaryWeight: 100}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/watch: 5m}}}
