life: v1
title: a list of policies that fails for ten seconds sends no alert
canary:
  analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}
timeline:
  - {at: 0s, fail: read NetworkPolicy, for: 10s}
until: 4m
expect:
  phase: Initialized
  alerts: 0
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
