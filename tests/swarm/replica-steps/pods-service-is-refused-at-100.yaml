life: v1
title: the primary keeps its pods while the Service cannot be switched to the canary alone
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50, 100]}}
world: {replicas: 10, startup: 10s}
until: 1500s
expect: {states: [{at: 700s, serving: 10, primaryPods: 5}, {at: 1340s, promoted: v1}], promoted: v2}
timeline:
- {at: 300s, deploy: v2}
- {at: 400s, fail: update Service, status: 403, for: 900s}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
