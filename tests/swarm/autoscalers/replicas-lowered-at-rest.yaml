life: v1
title: lowered replicas are named, and arrive with the next promotion
world: {replicas: 8}
timeline:
  - {at: 2m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 3}}}
  - {at: 10m, deploy: v2}
expect: {primaryPods: 3, event: replicas 3 of Deployment podinfo will reach, states: [{at: 9m, primaryPods: 8}]}
