life: v1
title: a Canary that must create the Service is installed, and alerts once about a single writer
canary:
  analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}
timeline:
  - {at: 2m, restart: true}
until: 5m
expect: {phase: Initialized, alert: PersistentVolumeClaim data, alerts: 1}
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
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
