life: v1
title: a primaryReadyThreshold of 50 installs with two pods of four
canary: {analysis: {interval: 1m, primaryReadyThreshold: 50}}
world: {replicas: 4}
timeline:
  - {at: 500ms, pods: {primary: 2}}
until: 6m
rules: []
expect: {phase: Initialized, canaryPods: 0, serving: 2}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
