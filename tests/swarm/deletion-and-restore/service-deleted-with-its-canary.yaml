life: v1
title: a Service that goes with its Canary is not reported
canary: {analysis: {interval: 1m, stepWeights: [25, 50], alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
until: 15m
timeline:
  - {at: 5m, delete: Service/podinfo}
  - {at: 5m, delete: true}
expect: {alerts: 0}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
