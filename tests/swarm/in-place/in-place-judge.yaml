# The new version is within its threshold, but worse than the old one.
life: v1
title: a judge that compares the sides gets the requests of each version
canary: {provider: kubernetes, analysis: {metrics: [{name: request-success-rate, interval: 10s, thresholdRange: {min: 99}}]}}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v1: 100, v2: 99.1}}}
timeline:
  - {at: 35s, deploy: v2}
until: 3m
expect:
  phase: Failed
  promoted: v1
  rollout: failed
  canaryPods: 0
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true',
  coalmine.dev/judge.request-success-rate: anytime alpha=0.01}}}
