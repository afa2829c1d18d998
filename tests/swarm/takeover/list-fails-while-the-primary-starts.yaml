life: v1
title: the Service and the target stay if a list of policies begins to fail while the primary starts
world: {startup: 2m}
canary:
  analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}
timeline:
  - {at: 60s, fail: read NetworkPolicy, for: 8m}
  - {at: 61s, restart: true}
until: 15m
expect:
  phase: Initialized
  alerts: 1
  states: [{at: 8m, phase: Initializing, inSync: Refused, primaryPods: 2, canaryPods: 2, serving: 2, alerts: 1, alert: cannot list all policies}]
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
