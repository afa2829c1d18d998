life: v1
title: the target serves until the primary has a pod, even with a primaryReadyThreshold of 0
canary: {analysis: {interval: 1m, primaryReadyThreshold: 0}}
world: {replicas: 1}
timeline:
  - {at: 500ms, pods: {primary: down}}
  - {at: 150s, pods: {primary: up}}
until: 6m
expect:
  phase: Initialized
  canaryPods: 0
  serving: 1
  states: [{at: 140s, phase: Initializing, serving: 1}]
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
