life: v1
title: a worker that misses its window has no pods until the next one
canary:
  provider: kubernetes
  service: null
  analysis: {interval: 1m, stepWeights: [10, 25, 50]}
world: {replicas: 4, startup: 90s}
timeline: [{at: 22m30s, deploy: v2}]
until: 90m
expect:
  promoted: v2
  primaryPods: 4
  states: [{at: 26m, phase: Progressing, canaryPods: 0}, {at: 59m, canaryPods: 0}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/window: "Thu 0:00-0:30; Thu 1:00-1:30"}}}
