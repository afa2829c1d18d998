life: v1
title: a rejected version gets no traffic, one alert says so, and the next deploy gets it after a restart
canary: {revertOnDeletion: true, analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 85s, command: abort}
  - {at: 5m, delete: true}
  - {at: 10m, restart: true}
  - {at: 20m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v3"}]}}}}}
expect:
  primaryPods: 0
  serving: 2
  alert: docs/guides/remove.md
  alerts: 2
  states: [{at: 4m, alerts: 1}, {at: 19m, primaryPods: 2, serving: 2, alerts: 2}]
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, address: "http://chat.test/"}}
