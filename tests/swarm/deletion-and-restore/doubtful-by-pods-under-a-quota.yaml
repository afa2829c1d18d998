life: v1
title: if a quota keeps the primary short, the version at the gate gets all pods
canary: {provider: kubernetes, analysis: {maxWeight: 80, stepWeight: 40, webhooks: [{name: gate, type: confirm-promotion, url: "http://gate.test/"}]}}
hooks: {gate: 403}
world: {replicas: 10, startup: 30s}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 14m, quota: 11}
  - {at: 15m, delete: true}
expect: {applied: v2, primaryPods: 0, serving: 10}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
