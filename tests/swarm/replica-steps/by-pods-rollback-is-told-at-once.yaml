life: v1
title: the chat hears of a rollback before the old pods are back
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [25, 50], alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
world: {replicas: 4, startup: 45s}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 6m30s, command: abort}
expect: {promoted: v1, states: [{at: 6m29s, alerts: 0}, {at: 6m33s, alerts: 1}]}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
