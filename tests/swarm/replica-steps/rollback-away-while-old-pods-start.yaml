life: v1
title: a webhook's rollback survives 20 seconds without the operator while the primary's pods start
canary:
  provider: kubernetes
  analysis: {interval: 1m, threshold: 3, maxWeight: 50, stepWeight: 10, webhooks: [{name: switch, type: rollback, url: "http://switch/"}]}
world: {replicas: 4, startup: 40s}
hooks: {switch: closed}
timeline:
  - {at: 200s, deploy: v2}
  - {at: 440s, open: switch}
  - {at: 505s, close: switch}
  - {at: 506s, away: 20s}
until: 15m
expect: {phase: Failed, promoted: v1, canaryWeight: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
