# Every tick of the update says "not ready". By the stall, those are more Events than --event-burst allows.
life: v1
title: an update that stalls late still gets the Event of its long wait
canary: {provider: istio, progressDeadlineSeconds: 200, analysis: {interval: 20s, threshold: 3, stepWeights: [25, 50]}}
world: {replicas: 6, startup: 150s}
timeline:
  - {at: 2h, deploy: v2}
  - {at: 2h12m, quota: 3}
until: 2h25m
expect: {phase: Promoting, event: has waited}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {progressDeadlineSeconds: 3600, strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
