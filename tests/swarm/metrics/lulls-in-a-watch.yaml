life: v1
title: a quiet service without gather waits out two lulls of its watch, across a restart
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 2}
timeline: # The last check waits for requests until 21m, and then the watch begins.
  - {at: 1m, metrics: {request-success-rate: {value: 100, requests: 2}}}
  - {at: 5m, deploy: v2}
  - {at: 21m30s, restart: true}
  - {at: 22m10s, metrics: {request-success-rate: none}}
  - {at: 24m30s, metrics: {request-success-rate: {value: 100, requests: 2}}}
  - {at: 25m10s, metrics: {request-success-rate: none}}
  - {at: 27m30s, metrics: {request-success-rate: {value: 100, requests: 2}}}
until: 43m
expect: {promoted: v2, states: [{at: 25m, canaryWeight: 100}, {at: 27m50s, canaryWeight: 100}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/watch: 5m}}}
