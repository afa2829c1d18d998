life: v1
title: two tolerated bad results are no pass for another test, also after a restart
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [5, 10]}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 7m10s, metrics: {request-success-rate: {versions: {v2: {value: 0, requests: 3}, default: {value: 100, requests: 3}}}}}
  - {at: 9m10s, away: 30s}
  - {at: 9m20s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold}}}}
  - {at: 9m20s, metrics: {request-success-rate: {versions: {v2: none, default: {value: 100, requests: 3}}}}}
until: 35m
expect: {promoted: v1, event: Rolling back}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: consecutive k=3}}}
