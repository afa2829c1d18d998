life: v1
title: a canary with users gets its pods back when replicas is removed
world: {replicas: 8}
canary: {analysis: {interval: 1m}}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 4m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: null}}}
until: 20m
expect: {promoted: v2, primaryPods: 8, states: [{at: 4m12s, canaryPods: 8}]}
