life: v1
title: a quick revert that has half of its pods gets half of the users, and the others with its other pods
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 25m10s, deploy: v1}
  - {at: 25m20s, pods: {canary: 4}}
  - {at: 28m30s, pods: {canary: up}}
until: 38m
expect: {phase: Succeeded, promoted: v1, states: [{at: 27m45s, canaryWeight: 50}, {at: 30m35s, canaryWeight: 100}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
