life: v1
title: an undo of the primary during a later release loses no pod, and revives no number
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [20, 50]}}
world: {replicas: 4}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 150s, scale: 6}
  - {at: 14m30s, deploy: v3}
  - {at: 14m30s, scale: 10}
  - {at: 29m30s, deploy: v4}
  - {at: 31m20s, undo: primary}
until: 50m
expect: {promoted: v4, primaryPods: 10, states: [{at: 31m40s, statusWeight: 20, primaryPods: 8}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
