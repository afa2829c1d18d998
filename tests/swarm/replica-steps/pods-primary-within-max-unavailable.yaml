life: v1
title: a promotion fits its quota although the update stops all pods of the shrunk primary
canary:
  provider: kubernetes
  analysis: {interval: 1m, stepWeights: [20, 80]}
world: {replicas: 12, startup: 10s}
timeline:
  - {at: 200s, quota: 15}
  - {at: 270s, deploy: v2}
until: 25m
expect: {phase: Succeeded, promoted: v2, primaryPods: 12}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 3, maxUnavailable: 3}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
