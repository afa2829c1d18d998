life: v1
title: the third revision in a row waits for requests if one of them has failed
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [25, 50]}}
metrics: {request-success-rate: {versions: {v4: {value: 98, requests: 50}, default: {value: 100, requests: 5}}}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 15m, deploy: v3}
  - {at: 25m, deploy: v4}
until: 40m
expect: {promoted: v1, phase: Progressing}
