life: v1
title: old pods that serve are no outage
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 5, stepWeights: [10, 25, 50]}}
world: {replicas: 10, startup: 5s}
metrics: {request-success-rate: {versions: {v2: 90, default: 100}}}
timeline:
  - {at: 12m, deploy: v2}
  - {at: 14m20s, pods: {primary: down}}
  - {at: 14m21s, pods: {primary: up}}
until: 30m
expect: {promoted: v1, phase: Failed, never: {canaryPods: {above: 3}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {minReadySeconds: 120}}
