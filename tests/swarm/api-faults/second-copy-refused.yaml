# A policy refuses the second copy of a promotion, and a person aborts.
life: v1
title: the primary keeps all of its old configs
canary: {analysis: {interval: 1m}}
timeline:
  - {at: 5m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 5m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: dHdv}}}
  - {at: 5m, fail: update Secret/db-primary, status: 403, for: 30m}
  - {at: 5m, fail: create Secret, status: 403, for: 30m}
  - {at: 15m, command: abort}
until: 2h
expect: {phase: Failed, config: {color: red}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {color: red}
---
apiVersion: v1
kind: Secret
metadata: {name: db}
type: Opaque
data: {password: b25l}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec:
  template:
    spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: db}}]}]}
