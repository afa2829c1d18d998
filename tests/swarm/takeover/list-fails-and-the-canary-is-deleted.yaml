life: v1
title: a Canary that waits for a list with its primary can be deleted
world: {startup: 2m}
canary: {revertOnDeletion: true}
timeline:
  - {at: 60s, fail: read NetworkPolicy, for: 30m}
  - {at: 61s, restart: true}
  - {at: 5m, delete: true}
until: 15m
expect:
  canaryPods: 2
  primaryPods: 0
  states: [{at: 290s, phase: Initializing, inSync: Refused}]
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
