life: v1
title: a closed promotion gate stays Held while checks gather
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50], webhooks: [{name: office, type: confirm-promotion, url: "http://office/"}]}}
world: {replicas: 4, traffic: 80}
hooks: {office: 403}
timeline:
  - {at: 5m, deploy: v2}
until: 25m
expect:
  states:
    - {at: 20m30s, held: Gate}
    - {at: 21m30s, held: Gate}
    - {at: 22m30s, held: Gate}
    - {at: 23m30s, held: Gate}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: "threshold gather=100"}}}
