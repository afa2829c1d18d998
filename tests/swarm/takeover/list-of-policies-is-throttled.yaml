life: v1
title: a new Canary waits with one alert while a list of policies is throttled
canary:
  analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}
timeline:
  - {at: 0s, fail: read NetworkPolicy, status: 429, retryAfter: 5s, for: 5m}
until: 9m
expect:
  phase: Initialized
  states: [{at: 290s, phase: Initializing, inSync: Refused, primaryPods: 0, alerts: 1, alert: cannot list all policies}]
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
