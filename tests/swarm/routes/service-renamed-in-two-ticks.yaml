life: v1
title: a Service with a new name replaces none, even if it comes a tick late
canary: {analysis: {interval: 1m, stepWeights: [25, 50], alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
until: 15m
timeline:
  - {at: 5m, edit: {service: {name: shop}}}
  - {at: 8m, fail: create Service, holds: '"name":"store"', status: 403, for: 2m}
  - {at: 8m, edit: {service: {name: store}}}
expect: {alerts: 0, event: service store.test create error}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
