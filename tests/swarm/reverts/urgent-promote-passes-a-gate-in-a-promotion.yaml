life: v1
title: a promoted revert turns the promotion back although confirm-rollout is closed
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50], webhooks: [{name: gate, type: confirm-rollout, url: "http://gate.test/check"}]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 16m5s, hook: {gate: 403}}
  - {at: 16m15s, deploy: v1}
  - {at: 16m20s, command: promote}
until: 30m0s
expect: {phase: Succeeded, promoted: v1, states: [{at: 16m19s, promoted: v2}, {at: 17m30s, promoted: v1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
