life: v1
title: in place, the deadline of a second deploy does not run while the replaced pods take its room
canary: {provider: kubernetes, progressDeadlineSeconds: 180, analysis: {interval: 1m, threshold: 1, stepWeights: [50], webhooks: [{name: go, type: confirm-promotion, url: "http://gate/go"}]}}
world: {replicas: 8, startup: 150s}
hooks: {go: closed}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 12m5s, deploy: v3}
until: 24m
expect: {phase: WaitingPromotion, applied: v3, never: {phase: Failed}, states: [{at: 14m30s, serving: 8}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
