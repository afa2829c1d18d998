life: v1
title: with Recreate a version without analysis gets all users before the primary restarts
canary: {skipAnalysis: true}
timeline:
- {at: 37935ms, deploy: v2}
expect: {promoted: v2}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: Recreate, rollingUpdate: null}}}
