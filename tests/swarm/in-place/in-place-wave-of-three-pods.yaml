# A quarter of three pods is none. All new pods fit into maxSurge, and tools still wait for the verdict.
life: v1
title: a wave stops none of three pods
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 3, startup: 2m}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 20m, deploy: v1}
until: 24m
expect:
  phase: Succeeded
  promoted: v1
  states: [{at: 21m, canaryPods: 3, serving: 3}, {at: 22m20s, serving: 5, rollout: waiting}]
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 100%, maxUnavailable: 2}}, template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1'}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
