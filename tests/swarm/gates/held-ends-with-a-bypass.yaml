life: v1
title: a refused version that has bypassed the admission policy is not Held by its gate
canary: {provider: kubernetes, analysis: {interval: 10s, threshold: 3, maxWeight: 50, stepWeight: 10, webhooks: [{name: boss, type: confirm-rollout, url: "http://boss/"}]}}
world: {replicas: 4, startup: 12s}
timeline:
  - {at: 41s, deploy: v2}
  - {at: 72s, close: boss}
  - {at: 73s, deploy: v3}
  - {at: 2m, guard: bypass}
until: 5m
expect:
  phase: Succeeded
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: "true"}}}
