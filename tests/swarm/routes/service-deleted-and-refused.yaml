life: v1
title: a deleted Service is reported only when it has been created again
canary: {analysis: {interval: 1m, stepWeights: [25, 50], alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
until: 15m
timeline:
  - {at: 5m, fail: create Service, status: 403, for: 3m}
  - {at: 5m, delete: Service/podinfo}
expect: {alerts: 1, states: [{at: 7m, alerts: 0}]}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
