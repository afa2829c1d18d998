life: v1
title: a ready pod takes the place of one that fails, between two ticks
canary: {provider: kubernetes, analysis: {interval: 5m, threshold: 5, stepWeights: [10, 20]}}
world: {replicas: 10}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 11m, pods: {canary: crash-one}}
  - {at: 12m, pods: {canary: 1}}
until: 13m
expect: {states: [{at: 11m3s, canaryWeight: 10}, {at: 12m3s, canaryWeight: 10}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
