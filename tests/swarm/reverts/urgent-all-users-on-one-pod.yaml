life: v1
title: seven of eight cold pods lose their readiness after a quick revert gave them all users
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 40m10s, deploy: v1}
  - {at: 43m0s, pods: {canary: 1}}
until: 55m0s
expect: {promoted: v1, states: [{at: 44m30s, canaryWeight: {below: 51}}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
