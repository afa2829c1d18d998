life: v1
title: a deliberate bypass of a suspended Canary stays, and alerts once
canary: {analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
timeline:
  - {at: 1m, suspend: true}
  - {at: 2m, deploy: v2}
  - {at: 2m, scale: 3}
  - {at: 3m, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}}
  - {at: 4m, restart: true}
  - {at: 6m, scale: 0} # that ends the bypass
until: 8m
expect:
  alerts: 1
  alert: selects the pods of podinfo instead of its primary
  event: selects the pods of podinfo instead of its primary
  states: [{at: 3m2s, alerts: 1}, {at: 5m59s, serving: 3}, {at: 6m2s, serving: 2}]
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: "http://chat/"}}
