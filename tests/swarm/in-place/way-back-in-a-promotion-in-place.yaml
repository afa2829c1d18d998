life: v1
title: in place, a revert during the promotion keeps the old pods that are left
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 19m8s, deploy: v1}
until: 25m
expect:
  phase: Succeeded
  promoted: v1
  serving: 8
  rollout: done
  states: [{at: 19m7s, phase: Promoting, promoted: v2}, {at: 19m11s, promoted: v1}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
