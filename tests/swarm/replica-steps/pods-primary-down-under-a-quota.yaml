life: v1
title: a canary that has stood in gives the room back to the primary
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [20, 80]}}
world: {replicas: 8, startup: 70s}
timeline:
  - {at: 320s, quota: 10}
  - {at: 330s, deploy: v2}
  - {at: 859s, pods: {primary: down}}
  - {at: 959s, pods: {primary: up}}
until: 40m
expect:
  phase: Succeeded
  promoted: v2
  serving: 8
  never: {phase: Failed}
  states: [{at: 930s, phase: Promoting, statusWeight: 100}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 25%, maxUnavailable: 25%}}}}
