# The settings are edited after an abort, and wait. Then the image is reverted.
life: v1
title: configs that waited for an aborted version are released with the revert
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, command: abort}
  - {at: 2m, restart: true}
  - {at: 2m, replace: true}
  - at: 3m
    apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}
  - {at: 6m, deploy: v1}
expect: {phase: Succeeded, config: {color: blue}, event: wait for a release or a retry, never: {promoted: v2}}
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
