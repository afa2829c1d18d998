life: v1
title: a failed promotion leaves the ready pods of both sides in the Service
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [25, 50]}}
world: {replicas: 8}
timeline: [{at: 150s, deploy: v2}, {at: 5m30s, quota: 0}, {at: 30m, quota: 10}]
until: 50m
expect:
  phase: Succeeded
  primaryPods: 8
  states: [{at: 25m, phase: Failed, statusWeight: 50, primaryWeight: {above: 40}, canaryPods: 4}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
