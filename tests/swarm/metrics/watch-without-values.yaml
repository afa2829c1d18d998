life: v1
title: a version without values in its watch loses its users, and a quiet night condemns nothing
canary: {analysis: {interval: 1m, stepWeights: [10, 50]}}
world: {replicas: 4}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 11m5s, metrics: {request-success-rate: none}}
  - {at: 1h, metrics: {request-success-rate: 100}}
until: 90m
expect:
  promoted: v2
  event: while it has all users
  states: [{at: 11m, canaryWeight: 100}, {at: 13m30s, canaryWeight: 0}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/watch: 10m}}}
