life: v1
title: a bad version is pushed while the gate of a revert is asked
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50], webhooks: [{name: gate, type: confirm-rollout, url: "http://gate.test/check"}]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 40m0s, metrics: {request-success-rate: {versions: {v4: 50, default: 100}}}}
  - {at: 40m5s, during: gate, deploy: v4}
  - {at: 40m10s, deploy: v1}
until: 70m0s
expect: {promoted: v2, phase: Failed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
