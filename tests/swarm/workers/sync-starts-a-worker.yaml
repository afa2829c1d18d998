# Git has the worker's replicas, so each sync starts ten pods: at rest, during the release, and after its rollback.
life: v1
title: pods that a sync gives a worker are stopped at once, and an Event names the field
canary: {provider: kubernetes, service: null, analysis: {interval: 1m, stepWeights: [10, 30, 50]}}
world: {replicas: 10, startup: 10s}
metrics: {request-success-rate: {versions: {v2: 50, default: 100}}}
timeline:
  - {at: 1s, sync: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 10}}, until: 25m}
  - {at: 150s, deploy: v2}
until: 30m
expect:
  phase: Failed
  canaryPods: 0
  primaryPods: 10
  event: argocd-controller keeps undoing /spec/replicas of Deployment podinfo.test
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
