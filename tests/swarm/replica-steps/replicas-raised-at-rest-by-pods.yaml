life: v1
title: by pods, replicas that are raised in Git arrive at once
canary: {provider: kubernetes}
world: {replicas: 2}
timeline:
  - {at: 2m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 8}}}
  - {at: 10m, deploy: v2}
expect:
  promoted: v2
  primaryPods: 8
  event: "podinfo-primary.test goes from 2 to 8 pods, as the replicas of podinfo say"
  states: [{at: 135s, primaryPods: 8, inSync: Promoted}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
