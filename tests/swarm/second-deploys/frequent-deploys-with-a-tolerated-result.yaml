life: v1
title: the third revision in a row waits for requests if a test has tolerated a bad result
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
metrics: {request-success-rate: {value: 100, requests: 1}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 10m, deploy: v3}
  - {at: 16m, deploy: v4}
  - {at: 18m10s, metrics: {request-success-rate: {versions: {v4: {value: 0, requests: 3}, default: 100}}}}
  - {at: 20m5s, metrics: {request-success-rate: {value: 100, requests: 1}}}
until: 40m
expect: {promoted: v4, states: [{at: 30m, promoted: v1, canaryWeight: 50}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: consecutive k=3}}}
