life: v1
title: a worker has no traffic to drain, so its rollback ends at once
canary: {provider: kubernetes, service: null, analysis: {interval: 1m, stepWeights: [25, 50]}}
world: {replicas: 4}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 400s, command: abort}
until: 10m
expect:
  states:
    - {at: 399s, phase: Progressing}
    - {at: 403s, phase: Failed, canaryPods: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
