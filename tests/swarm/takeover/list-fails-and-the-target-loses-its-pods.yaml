life: v1
title: a list that fails does not keep the Service from the only ready pods
world: {startup: 2m}
timeline:
  - {at: 60s, fail: read NetworkPolicy, for: 30m}
  - {at: 61s, restart: true}
  - {at: 5m, pods: {canary: down}}
until: 15m
expect:
  states: [{at: 290s, phase: Initializing, inSync: Refused}, {at: 330s, phase: Initialized, serving: 2}]
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
