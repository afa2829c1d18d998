# The primary has finished its update, and has four of its eight pods ready. So the canary's must stay.
life: v1
title: by pods, a revert late in the promotion keeps the pods that maxUnavailable promises
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]}}
world: {replicas: 8, startup: 50s}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 9m50s, deploy: v1}
until: 16m
expect:
  phase: Succeeded
  promoted: v1
  states:
    - {at: 9m49s, phase: Promoting, primaryPods: 6}
    - {at: 9m53s, promoted: v1, serving: {above: 5}}
    - {at: 10m41s, serving: {above: 5}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
