# No tick falls between the primary's recovery and the last state.
life: v1
title: the Service leaves a canary that is rolled back while neither side has a ready pod
canary:
  provider: kubernetes
  analysis: {interval: 1m, threshold: 5, stepWeights: [20, 40, 60, 80]}
timeline:
  - {at: 3m10s, pods: {primary: down}}
  - {at: 3m20s, deploy: v2}
  - {at: 6m10s, pods: {canary: down}}
  - {at: 6m20s, command: abort}
  - {at: 10m10s, pods: {primary: up}}
expect: {phase: Failed, promoted: v1, states: [{at: 6m, statusWeight: 100}, {at: 10m20s, serving: 2}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
