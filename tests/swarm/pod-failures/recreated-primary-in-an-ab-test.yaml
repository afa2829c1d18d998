life: v1
title: users who do not match also leave a primary whose strategy stops all pods at once
world: {startup: 20s}
canary: {analysis: {interval: 1m, iterations: 2, match: [{headers: {x-canary: {exact: "yes"}}}]}}
timeline: [{at: 5m, deploy: v2}]
until: 1h
expect:
  promoted: v2
  canaryWeight: 0
  outage: 0s
  states: [{at: 8m15s, phase: Promoting, primaryWeight: 0}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec: {strategy: {type: Recreate}}
