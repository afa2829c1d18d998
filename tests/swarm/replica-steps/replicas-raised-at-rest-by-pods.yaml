life: v1
title: by pods, replicas that are raised in Git are named, and arrive with the next promotion
canary: {provider: kubernetes}
world: {replicas: 2}
timeline:
  - {at: 2m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 8}}}
  - {at: 10m, deploy: v2}
until: 20m
expect: {primaryPods: 8, event: replicas 8 of Deployment podinfo will reach, states: [{at: 9m, primaryPods: 2, inSync: Promoted}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
