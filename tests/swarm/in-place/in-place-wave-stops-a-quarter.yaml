# maxUnavailable would let all pods but one stop. The fix never gets ready, and the operator restarts.
life: v1
title: a wave stops at most a quarter of the old pods
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 11, startup: 2m, broken: v2}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 5m5s, command: promote}
  - {at: 8m, restart: true}
until: 25m
expect:
  phase: Failed
  promoted: v1
  serving: 11
  starts: 16
  rollout: failed
  states:
    - {at: 5m7s, canaryPods: 3, serving: 9}
    - {at: 8m1s, canaryPods: 3, serving: 9, rollout: waiting}
    - {at: 14m, canaryPods: 3, serving: 9}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 100%}}, template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1'}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
