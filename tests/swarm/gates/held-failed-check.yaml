life: v1
title: one failed check does not end the wait at a gate
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50], webhooks: [{name: office, type: confirm-promotion, url: "http://office/"}]}}
world: {replicas: 4}
hooks: {office: 403}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 22m10s, metrics: {request-success-rate: 98}}
  - {at: 23m10s, metrics: {request-success-rate: 100}}
until: 25m
expect:
  states:
    - {at: 20m30s, held: Gate}
    - {at: 21m30s, held: Gate}
    - {at: 22m30s, held: Gate}
    - {at: 23m30s, held: Gate}
