life: v1
title: a fix that is deployed while the operator is down in a rollback is promoted
canary:
  provider: kubernetes
  analysis: {interval: 1m, threshold: 3, maxWeight: 50, stepWeight: 10, webhooks: [{name: switch, type: rollback, url: "http://switch/"}]}
world: {replicas: 4, startup: 40s}
hooks: {switch: closed}
timeline:
  - {at: 200s, deploy: v2}
  - {at: 440s, open: switch}
  - {at: 505s, close: switch}
  - {at: 506s, away: 40s}
  - {at: 520s, deploy: v3}
until: 25m
expect: {phase: Succeeded, promoted: v3}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
