life: v1
title: a short primary gets its two minutes after the API server takes writes again
canary: {provider: kubernetes, analysis: {webhooks: [{name: gate, type: confirm-promotion, url: "http://gate.test/"}]}}
hooks: {gate: 403}
world: {replicas: 10, startup: 20s}
timeline:
  - {at: 2m, deploy: v2}
  - {at: 479s, fail: update Deployment, for: 4m}
  - {at: 8m, delete: true}
expect: {promoted: v1, primaryPods: 10, serving: 10, states: [{at: 11m, primaryPods: 6}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
