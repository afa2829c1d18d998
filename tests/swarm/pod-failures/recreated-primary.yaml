life: v1
title: users leave a primary whose strategy stops all pods at once
world: {startup: 20s}
canary: {analysis: {interval: 1m, stepWeights: [20]}}
timeline: [{at: 5m, deploy: v2}]
until: 1h
expect:
  promoted: v2
  canaryWeight: 0
  states: [{at: 6m30s, canaryWeight: 20}, {at: 7m15s, canaryWeight: 100, phase: Promoting}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec: {strategy: {type: Recreate}}
