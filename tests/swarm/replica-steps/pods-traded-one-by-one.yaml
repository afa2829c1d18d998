life: v1
title: with maxSurge 1, a step trades its pods one by one, however long that takes
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [20, 80]}}
world: {replicas: 30, startup: 50s}
timeline: [{at: 150s, deploy: v2}, {at: 20m, command: approve}]
until: 90m
expect:
  phase: Succeeded
  primaryPods: 30
  states:
    - {at: 19m, canaryWeight: 20, primaryPods: 24, canaryPods: 7}
    - {at: 33m, phase: Progressing, statusWeight: 80}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/step-lengths: 20=manual}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
