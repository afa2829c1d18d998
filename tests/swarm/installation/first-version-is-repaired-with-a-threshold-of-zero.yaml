life: v1
title: a new primary that waits for its first pod takes the fix
canary: {analysis: {interval: 1m, primaryReadyThreshold: 0}}
world: {broken: v1}
timeline:
  - {at: 150s, deploy: v2}
until: 10m
expect: {phase: Initialized, promoted: v2, canaryPods: 0, serving: 2}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
