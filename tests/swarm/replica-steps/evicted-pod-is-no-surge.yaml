life: v1
title: an evicted pod has stopped, so it does not count against maxSurge
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, maxWeight: 50, stepWeight: 10}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 200s, deploy: v2}
  - {at: 322s, command: abort}
  - {at: 322s, pods: {canary: preempt-one}}
  - {at: 360s, deploy: v3}
until: 20m
expect: {phase: Succeeded, promoted: v3}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
