life: v1
title: ten slow requests fail a check that wants a hundred
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50], metrics: [{name: request-duration, interval: 1m, thresholdRange: {max: 500}}]}}
world: {replicas: 2}
timeline:
  - {at: 1m, metrics: {request-duration: {versions: {v2: 900}}, request-success-rate: {value: 100, requests: 10}}}
  - {at: 5m, deploy: v2}
until: 30m
expect: {phase: Failed, event: request duration 900ms > 500ms}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-duration: threshold gather=100}}}
