life: v1
title: a single writer stops a new Canary with one alert, until its strategy changes
canary:
  analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}
timeline:
  - {at: 2m, restart: true}
  - {at: 5m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: RollingUpdate}}}}
until: 8m
expect:
  phase: Initialized
  states: [{at: 4m, phase: Initializing, inSync: Refused, starts: 1, alerts: 1, alert: PersistentVolumeClaim data}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec:
  replicas: 1
  strategy: {type: Recreate}
  template:
    spec:
      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
      containers: [{name: app, image: "podinfo:v1", volumeMounts: [{name: data, mountPath: /data}]}]
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
