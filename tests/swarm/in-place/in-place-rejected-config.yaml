life: v1
title: the config of a rejected push is named, and after its revert the old pod that started with it
canary: {provider: kubernetes, analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
world: {replicas: 4, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 34s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 35s, deploy: v2}
  - {at: 2m, scale: 5}
  - {at: 3m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}}
  - {at: 3m, deploy: v1}
  - {at: 4m, scale: 6}
until: 5m
expect:
  alert: ConfigMap settings has changed, and the rollback has not restored it
  event: 'ConfigMap settings is reverted. Restart the old pods that started with the rejected config: kubectl -n test delete pod podinfo-'
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
