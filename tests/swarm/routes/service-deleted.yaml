life: v1
title: a Service that is created again is reported once
canary: {analysis: {interval: 1m, stepWeights: [25, 50], alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
until: 15m
timeline:
  - {at: 5m, delete: Service/podinfo}
  - {at: 8m, restart: true}
expect: {alerts: 1, alert: a new cluster IP, event: Service podinfo.test was deleted, states: [{at: 299s, alerts: 0}]}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
