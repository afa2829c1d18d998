# New settings pass their checks, but a change freeze refuses the primary. Somebody aborts.
life: v1
title: a promotion that is refused leaves no config in production
timeline:
  - at: 55s
    apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}
  - {at: 85s, fail: update Deployment/podinfo-primary, status: 403, for: 5m}
  - {at: 3m, command: abort}
expect: {phase: Failed, config: {color: red}}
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
