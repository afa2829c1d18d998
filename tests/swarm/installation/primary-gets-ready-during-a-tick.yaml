# The primary's pods get ready between two reads of the second tick. tests/golden/installation.sh tries the start times around this one.
life: v1
title: the target is stopped only after the Service has left it
canary: {provider: istio, analysis: {interval: 1m}}
world: {startup: 59896ms}
timeline: []
until: 5m
expect:
  phase: Initialized
  canaryPods: 0
  serving: 2
  states: [{at: 80s, serving: 2}]
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {type: LoadBalancer, selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
