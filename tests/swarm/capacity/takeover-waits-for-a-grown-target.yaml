# The primary is made with two pods, and the target grows to ten before the Service moves.
life: v1
title: a takeover waits until the primary has the pods that serve now
canary: {provider: kubernetes, analysis: {interval: 1m, iterations: 1}}
world: {replicas: 2, startup: 20s}
timeline:
  - {at: 5s, scale: 10}
until: 10m
expect:
  phase: Initialized
  primaryPods: 10
  states: [{at: 70s, phase: Initializing, canaryWeight: 100}]
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
