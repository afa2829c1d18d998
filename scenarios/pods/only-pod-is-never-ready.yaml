# Flagger rounds 75% of one pod down to none, and sends traffic to a canary that cannot answer.
title: a canary needs one ready pod before it gets traffic
canary:
  provider: istio
  analysis: {interval: 1m, threshold: 2, stepWeights: [10, 50], canaryReadyThreshold: 75}
world:
  replicas: 1
  revisions: {v2: {startup: never}}
timeline:
  - {at: 0s, deploy: v2}
runs:
  - profile: flagger-1.44
    expect: {maxWeight: 50}
  - profile: default
    expect: {phase: Failed, promoted: v1, maxWeight: 0}
