life: v1
title: gathering before a manual step is a planned wait
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 4, traffic: 20}
timeline:
  - {at: 5m, deploy: v2}
until: 25m
expect: {states: [{at: 15m30s, held: Requests}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: "threshold gather=100", coalmine.dev/step-lengths: "50=manual"}}}
