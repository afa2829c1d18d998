life: v1
title: in place, an abort ends the longer wait after a second deploy
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [50], webhooks: [{name: go, type: confirm-promotion, url: "http://gate/go"}]}}
world: {replicas: 8, startup: 2m}
hooks: {go: closed}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 12m5s, deploy: v3}
  - {at: 12m30s, command: abort}
until: 17m
expect: {phase: Failed, serving: 8, states: [{at: 13m40s, serving: 4}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
