life: v1
title: the reason names kept connections when a new pod gets no further requests
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 1, stepWeights: [25, 50]}}
world: {replicas: 4}
metrics: {request-success-rate: {versions: {v1: {value: 100, requests: 600}, v2: {value: 100, requests: 5}}}}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 8m30s, metrics: {request-success-rate: {versions: {v1: {value: 100, requests: 1200}, v2: none}}}}
until: 15m
rules: []
expect: {phase: Failed, event: "had no value: only the old pods have answered requests"}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100, coalmine.dev/weight-by: pods}}}
