# v2 was bad, and rolled back. Later the operator is restarted with config tracking, which was off before.
life: v1
title: another option of the operator releases nothing
operator: {enable-config-tracking: false}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 60s, metrics: {request-success-rate: 10}}
  - {at: 10m, metrics: {request-success-rate: 100}}
  - {at: 10m, restart: {enable-config-tracking: true}}
until: 1h
expect:
  phase: Failed
  promoted: v1
  states:
    - {at: 9m, phase: Failed}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {color: red}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec:
  template:
    spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}
