life: v1
title: in place, replaced pods do not keep the room that their replacements need
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [50], webhooks: [{name: go, type: confirm-promotion, url: "http://gate/go"}]}}
world: {replicas: 8, startup: 2m}
hooks: {go: closed}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 12m, quota: 8}
  - {at: 12m5s, deploy: v3}
  - {at: 13m, open: go}
until: 40m
expect: {phase: Succeeded, promoted: v3}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
