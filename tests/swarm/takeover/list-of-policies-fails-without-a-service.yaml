life: v1
title: a list that fails does not keep an application from getting its first Service
canary:
  analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}
timeline:
  - {at: 0s, fail: read NetworkPolicy, for: 10m}
until: 12m
expect:
  states: [{at: 4m, phase: Initialized, alerts: 1, alert: cannot list all policies}]
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
