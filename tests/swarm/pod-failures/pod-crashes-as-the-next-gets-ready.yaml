# The number of ready pods stays the same, so only a list of pods shows the change.
life: v1
title: by pods, a pod that gets ready in the moment in which another crashes gets its users
canary: {provider: kubernetes, analysis: {interval: 60s, threshold: 2, maxWeight: 40, stepWeight: 10}}
world: {replicas: 6, startup: 2s}
timeline:
  - {at: 130s, deploy: v2}
  - {at: 301900ms, pods: {canary: crash}}
expect: {states: [{at: 306s, serving: 6}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
