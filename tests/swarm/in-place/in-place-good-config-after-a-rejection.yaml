life: v1
title: the config of a good deploy is not blamed for an earlier rejection
canary: {provider: kubernetes, analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
world: {replicas: 4, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 2m, deploy: v2}
  - {at: 5m, deploy: v1}
  - {at: 2h, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: env}, data: {MODE: new}}}
  - {at: 2h, deploy: v3}
expect: {promoted: v3, alerts: 1}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: env}, data: {MODE: old}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: env}}]}]}}}}
