life: v1
title: replicas that are raised in Git are named, and arrive with the next promotion
world: {replicas: 2}
timeline:
  - {at: 2m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 8}}}
  - {at: 10m, deploy: v2}
until: 20m
expect: {primaryPods: 8, event: replicas 8 of Deployment podinfo will reach, states: [{at: 9m, primaryPods: 2, inSync: Promoted}]}
