life: v1
title: a sync leaves the Service of a suspended Canary its pods, also if no operator sees it
canary: {analysis: {interval: 5m, alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
timeline:
  - {at: 11m, suspend: true}
  - {at: 16m, apply: &service {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}}
  - {at: 21m, away: 1m}
  - {at: 21m30s, apply: *service}
until: 30m
expect:
  serving: 2
  alerts: 0
  states: [{at: 16m2s, serving: 2}, {at: 21m50s, serving: 0}, {at: 22m30s, serving: 2}]
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: "http://chat/"}}
