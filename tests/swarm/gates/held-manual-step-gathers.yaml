life: v1
title: a manual step stays Held while checks gather
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 4, traffic: 200}
timeline:
  - {at: 5m, deploy: v2}
until: 25m
expect:
  states:
    - {at: 20m30s, held: Approval}
    - {at: 21m30s, held: Approval}
    - {at: 22m30s, held: Approval}
    - {at: 23m30s, held: Approval}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: "threshold gather=100", coalmine.dev/step-lengths: "20=manual"}}}
