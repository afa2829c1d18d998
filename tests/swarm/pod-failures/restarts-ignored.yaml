life: v1
title: a Canary that ignores restarts is promoted in spite of them
canary: {analysis: {interval: 1m, threshold: 1, stepWeights: [10, 25, 50]}}
world: {replicas: 4}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 6m10s, pods: {canary: crash-one}}
  - {at: 7m10s, pods: {canary: crash-one}}
until: 15m
expect: {promoted: v2}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/restarts: ignore}}}
