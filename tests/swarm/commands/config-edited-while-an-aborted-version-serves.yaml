# The aborted version stands in for the primary. The tick that sees the primary back also notes the edited config.
life: v1
title: a tick that only stores a note still takes users back
timeline:
  - {at: 35s, deploy: v2}
  - {at: 52s, pods: {primary: down}}
  - {at: 65s, command: abort}
  - {at: 91s, pods: {primary: up}}
  - {at: 92s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
expect:
  states: [{at: 90s, phase: Failed, canaryWeight: 100}, {at: 102s, canaryWeight: 0}]
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}
