life: v1
title: a new Canary waits with one alert while lists of policies fail in turn
canary:
  analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}
timeline:
  - {at: 0s, fail: read NetworkPolicy, for: 3m}
  - {at: 0s, fail: read PodDisruptionBudget, for: 6m}
until: 10m
expect:
  phase: Initialized
  alerts: 1
  states:
    - {at: 2m, phase: Initializing, inSync: Refused, primaryPods: 0, alerts: 1, alert: cannot list all policies}
    - {at: 350s, phase: Initializing, primaryPods: 0, alerts: 1}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
