life: v1
title: in place, a promoted fix does not wait for a promotion whose pods do not get ready
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 18m58s, pods: {primary: 4}}
  - {at: 21m33s, deploy: v3}
  - {at: 21m36s, command: promote}
until: 26m0s
expect: {states: [{at: 25m, promoted: v3}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
