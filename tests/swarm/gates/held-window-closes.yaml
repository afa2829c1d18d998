life: v1
title: Held changes from Gate to Window without a gap
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20], webhooks: [{name: boss, type: confirm-rollout, url: "http://boss/"}]}}
timeline:
  - {at: 1s, close: boss}
  - {at: 45m, deploy: v2}
until: 65m
expect:
  states:
    - {at: 50m30s, held: Gate}
    - {at: 62m30s, held: Window}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/window: "Thu 0-1"}}}
