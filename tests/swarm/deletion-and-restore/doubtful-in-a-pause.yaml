life: v1
title: a deletion keeps a paused version off, also if the primary lacks pods later
timeline:
  - {at: 1m, deploy: v2}
  - {at: 85s, command: pause}
  - {at: 3m, delete: true}
  - {at: 4m, quota: 4}
  - {at: 5m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo-primary}, spec: {replicas: 5}}}
  - {at: 6m, restart: true}
expect: {promoted: v1, primaryPods: 5, serving: 2, event: because the version in podinfo was held by a pause}
