# v2 is aborted. After the incident somebody edits the settings first.
life: v1
title: an aborted version comes back by a release or a retry only
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, command: abort}
  - at: 5m
    apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}
until: 1h
expect:
  promoted: v1
  states:
    - {at: 4m, phase: Failed}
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
