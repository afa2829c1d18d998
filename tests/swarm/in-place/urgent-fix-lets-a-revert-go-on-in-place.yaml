# The pods of v1 go on replacing those of v2. A life cannot ask which versions serve, so this one counts pod starts.
life: v1
title: a fix that never starts does not stop the revert before it
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 3, startup: 30s, broken: v3}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 14m34s, deploy: v1}
  - {at: 15m44s, deploy: v3}
  - {at: 15m49s, command: promote}
until: 21m
expect: {states: [{at: 20m00s, starts: {above: 9}}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
