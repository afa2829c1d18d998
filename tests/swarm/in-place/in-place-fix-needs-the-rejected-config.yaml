# The alerts: v2 has failed, and its config is still there. v3 adds none, although it edits that config.
life: v1
title: a fix that is judged with a changed config gets no advice to revert it
canary: {provider: kubernetes, analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
world: {replicas: 4, startup: 20s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 2m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: env}, data: {MODE: new}}}
  - {at: 2m, deploy: v2}
  - {at: 10m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: env}, data: {MODE: newer}}}
  - {at: 10m, deploy: v3}
expect: {promoted: v3, alerts: 2, states: [{at: 9m, alerts: 2, alert: Revert it now}]}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: env}, data: {MODE: old}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: env}}]}]}}}}
