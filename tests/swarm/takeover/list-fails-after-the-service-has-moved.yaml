life: v1
title: a list that fails delays no installation whose Service has moved, and no release
timeline:
  - {at: 0s, fail: create VirtualService, for: 3m}
  - {at: 60s, fail: read NetworkPolicy, for: 30m}
  - {at: 61s, restart: true}
  - {at: 6m, deploy: v2}
until: 15m
expect:
  promoted: v2
  states: [{at: 2m, phase: Initializing}, {at: 5m, phase: Initialized, canaryPods: 0, serving: 2}]
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
