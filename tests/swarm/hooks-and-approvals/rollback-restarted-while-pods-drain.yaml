life: v1
title: a webhook's rollback survives a restart while the pods drain, although the webhook then says no
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 3, maxWeight: 50, stepWeight: 10, webhooks: [{name: switch, type: rollback, url: "http://switch/"}]}
world: {replicas: 4, startup: 5s}
hooks: {switch: closed}
timeline:
  - {at: 200s, deploy: v2}
  - {at: 440s, open: switch}
  - {at: 482s, close: switch}
  - {at: 483s, restart: true}
until: 15m
expect: {phase: Failed, promoted: v1, canaryWeight: 0}
